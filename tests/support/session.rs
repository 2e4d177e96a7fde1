//! Sessions in the web console, without a browser.

use crate::os::TcpStream;
use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::wait::{settle, until};
use serde_json::Value;
use std::io::{self, Write as _};
use std::path::Path;

/// Invites a user and returns the sign-in link.
pub fn invite(dir: &Path, name: &str, role: &str) -> String {
    let printed = text(&run(dir, &["access", "invite", name, "--role", role]).stdout);
    let link = printed.split_whitespace().find(|word| word.contains("/sign-in#"));
    link.unwrap_or_else(|| panic!("no link: {printed}")).to_owned()
}

/// Signs in an administrator, and returns the session's `Cookie` header once all nodes know it.
pub fn admin_cookie(dir: &Path, port: u16) -> String {
    let session = Session::sign_in(port, &invite(dir, "admin", "admin"));
    settle(dir);
    session.cookie
}

/// A response of the console.
#[derive(Debug)]
pub struct Reply {
    pub status: u16,
    head: String,
    pub body: String,
}

impl Reply {
    pub fn header(&self, name: &str) -> &str {
        let mut all = self.head.lines().filter_map(|line| line.split_once(": "));
        all.find(|(key, _)| *key == name).map_or("", |(_, value)| value)
    }

    /// Returns the link or key that the page reveals.
    pub fn secret(&self) -> &str {
        assert_eq!((self.status, self.header("cache-control")), (200, "no-store"), "{self:?}");
        between(&self.body, "id=\"secret\">", "<")
    }
}

/// Returns the text between the first `start` and the following `end`.
pub fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    let found = text.split_once(start).and_then(|(_, rest)| rest.split_once(end));
    found.unwrap_or_else(|| panic!("no {start} in {text}")).0
}

/// A user's session in the console of one node.
pub struct Session {
    port: u16,
    cookie: String,
}

impl Session {
    pub fn admin(cluster: &Cluster) -> Self {
        Self::sign_in(cluster.port, &invite(cluster.dir(), "admin", "admin"))
    }

    /// Submits the sign-in form with `link`. Returns `None` if it is refused.
    pub fn try_sign_in(port: u16, link: &str) -> Option<Self> {
        let guest = Self { port, cookie: "Cookie: none=1".into() };
        let reply = guest.post("sign-in", &[("link", link.split_once('#').unwrap().1)]);
        let (cookie, _) = reply.header("set-cookie").split_once(';')?;
        Some(Self { port, cookie: format!("Cookie: {cookie}") })
    }

    pub fn sign_in(port: u16, link: &str) -> Self {
        let session = until("the link is accepted", || Self::try_sign_in(port, link));
        session.wait_for("/me", "Sign out");
        session
    }

    pub fn send(&self, line: &str, body: &str) -> Reply {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port + API_PORT_OFFSET)).unwrap();
        let head = format!("{line} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n{}", self.cookie);
        let kind = "Content-Type: application/x-www-form-urlencoded";
        write!(stream, "{head}\r\n{kind}\r\nContent-Length: {}\r\n\r\n{body}", body.len()).unwrap();
        let response = io::read_to_string(stream).unwrap();
        let (head, body) = response.split_once("\r\n\r\n").unwrap();
        Reply { status: head[9..12].parse().unwrap(), head: head.into(), body: body.into() }
    }

    /// Sends a request to the API of the node at `port`, and returns the status and the body.
    pub fn call(&self, port: u16, line: &str, body: &Value) -> (u16, Value) {
        let (status, _, body) = http_request(port, line, &self.cookie, body).unwrap();
        (status, body)
    }

    pub fn get(&self, path: &str) -> Reply {
        self.send(&format!("GET {path}"), "")
    }

    pub fn post(&self, action: &str, fields: &[(&str, &str)]) -> Reply {
        let encode = |text: &str| text.bytes().map(|b| format!("%{b:02X}")).collect::<String>();
        let pairs: Vec<_> = fields.iter().map(|(k, v)| format!("{k}={}", encode(v))).collect();
        self.send(&format!("POST /do/{action}"), &pairs.join("&"))
    }

    /// Submits a form that must succeed, and returns the address to which it leads.
    pub fn submit(&self, action: &str, fields: &[(&str, &str)]) -> String {
        let reply = self.post(action, fields);
        assert_eq!(reply.status, 303, "{reply:?}");
        reply.header("location").to_owned()
    }

    /// Returns a page once it contains `text`.
    pub fn wait_for(&self, path: &str, text: &str) -> String {
        until(&format!("{path} shows {text}"), || {
            Some(self.get(path).body).filter(|page| page.contains(text))
        })
    }

    pub fn wait_until_signed_out(&self) {
        until("the session ends", || (self.get("/users").status == 303).then_some(()));
    }
}
