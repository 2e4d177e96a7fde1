//! A minimal WebDriver client that drives Debian's Chromium.

use crate::support::session::invite;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

/// Flags for a headless Chromium that does not contact its vendor's servers.
const CHROMIUM_FLAGS: [&str; 8] = [
    "--headless",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--window-size=1440,900",
];

/// The JSON key of a WebDriver element reference.
const ELEMENT_KEY: &str = "element-6066-11e4-a52e-4f735466cecf";

/// WebDriver's keys for selecting a field's text, and for Enter.
pub const SELECT_ALL: &str = "\u{e009}a\u{e000}";
pub const ENTER: &str = "\u{e007}";

/// A `chromedriver` process that is killed on drop.
pub struct Driver {
    child: Child,
    port: u16,
}

impl Drop for Driver {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

impl Driver {
    /// Starts `chromedriver` on an ephemeral port.
    pub fn start() -> Self {
        testkit::require_program("chromedriver");
        let mut command = Command::new("chromedriver");
        command.arg("--port=0").stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().unwrap();
        let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
        let port = lines.find_map(|line| {
            let line = line.ok()?;
            line.split_once("successfully on port ")?.1.trim_end_matches('.').parse().ok()
        });
        // Drain the remaining output, so that the driver never blocks on a full pipe.
        std::thread::spawn(move || lines.for_each(drop));
        Self { child, port: port.expect("chromedriver prints its port") }
    }

    pub fn request(&self, request_line: &str, body: &Value) -> Result<Value, String> {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port)).unwrap();
        stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let head = format!("{request_line} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n");
        let length = format!("Content-Length: {}\r\n\r\n", body.len());
        stream.write_all((head + &length + &body).as_bytes()).unwrap();
        // The driver may keep the connection open, so read only `Content-Length` bytes.
        let mut reader = BufReader::new(stream);
        let mut length = 0;
        loop {
            let mut line = String::new();
            reader.read_line(&mut line).unwrap();
            if line.trim().is_empty() {
                break;
            }
            if let Some((name, value)) = line.split_once(':')
                && name.eq_ignore_ascii_case("content-length")
            {
                length = value.trim().parse().unwrap();
            }
        }
        let mut response = vec![0; length];
        reader.read_exact(&mut response).unwrap();
        let response: Value = serde_json::from_slice(&response).unwrap();
        match response["value"]["error"].as_str() {
            Some(error) => {
                Err(format!("{request_line}: {error}: {}", response["value"]["message"]))
            }
            None => Ok(response["value"].clone()),
        }
    }

    /// Starts a browser with a fresh profile.
    pub fn browser(&self, dir: &Path) -> Browser<'_> {
        let mut arguments: Vec<String> = CHROMIUM_FLAGS.map(str::to_owned).to_vec();
        // Only root needs `--no-sandbox`, which removes a layer of protection.
        if std::fs::metadata(dir).unwrap().uid() == 0 {
            arguments.push("--no-sandbox".into());
        }
        let options = json!({ "args": arguments });
        let capabilities =
            json!({ "capabilities": { "alwaysMatch": { "goog:chromeOptions": options } } });
        let session = self.request("POST /session", &capabilities).unwrap();
        Browser { driver: self, session: session["sessionId"].as_str().unwrap().to_owned() }
    }

    /// Starts a browser in which an analyst is signed in to the cluster in `dir`.
    pub fn sign_in_analyst(&self, dir: &Path) -> Browser<'_> {
        let browser = self.browser(dir);
        browser.open(&invite(dir, "ann", "analyst"));
        browser.wait_for_text("#nav", "Incidents");
        browser
    }
}

/// A browser session with one tab.
pub struct Browser<'a> {
    driver: &'a Driver,
    session: String,
}

impl Drop for Browser<'_> {
    fn drop(&mut self) {
        let _ = self.driver.request(&format!("DELETE /session/{}", self.session), &Value::Null);
    }
}

impl Browser<'_> {
    pub fn request(&self, request_line: &str, body: &Value) -> Result<Value, String> {
        let (method, path) = request_line.split_once(' ').unwrap();
        self.driver.request(&format!("{method} /session/{}/{path}", self.session), body)
    }

    /// Navigates to `url`.
    pub fn open(&self, url: &str) {
        self.request("POST url", &json!({ "url": url })).unwrap();
    }

    /// Returns the current URL.
    pub fn url(&self) -> String {
        self.request("GET url", &Value::Null).unwrap().as_str().unwrap_or_default().to_owned()
    }

    /// Returns the visible text of the first element that matches `css`, if any.
    pub fn text(&self, css: &str) -> Option<String> {
        let id = self.find(css)?;
        let text = self.request(&format!("GET element/{id}/text"), &Value::Null).ok()?;
        text.as_str().map(str::to_owned)
    }

    pub fn find(&self, css: &str) -> Option<String> {
        let query = json!({ "using": "css selector", "value": css });
        self.request("POST element", &query).ok()?[ELEMENT_KEY].as_str().map(str::to_owned)
    }

    /// Waits until an element contains the `expected` text.
    pub fn wait_for_text(&self, css: &str, expected: &str) {
        until(&format!("{css} contains {expected}"), || {
            self.text(css).filter(|text| text.contains(expected))
        });
    }

    /// Waits for an element and clicks it.
    pub fn click(&self, css: &str) {
        until(&format!("{css} can be clicked"), || self.try_click(css));
    }

    pub fn try_click(&self, css: &str) -> Option<Value> {
        let id = self.find(css)?;
        let clicked = self.request(&format!("POST element/{id}/click"), &json!({})).ok();
        if clicked.is_none() {
            // WebDriver does not scroll to an element that is behind the fixed navigation bar.
            let script = "document.querySelector(arguments[0])?.scrollIntoView({block: 'center'})";
            self.request("POST execute/sync", &json!({ "script": script, "args": [css] })).ok()?;
        }
        clicked
    }

    /// Follows the navigation's link to `path`, after opening its menu if it is in one.
    pub fn navigate(&self, path: &str) {
        let link = format!("a[href='{path}']");
        let menu = format!("#nav details:not([open]):has({link}) summary");
        // A page that is still loading may replace the one whose menu was opened.
        until(&format!("{path} can be opened from the navigation"), || {
            self.try_click(&menu);
            self.try_click(&format!("#nav {link}"))
        });
    }

    /// Runs a script in the page.
    pub fn execute(&self, script: &str) {
        self.request("POST execute/sync", &json!({ "script": script, "args": [] })).unwrap();
    }

    /// Waits for an element and types `input` into it.
    pub fn type_into(&self, css: &str, input: &str) {
        until(&format!("{css} accepts {input}"), || {
            let id = self.find(css)?;
            self.request(&format!("POST element/{id}/value"), &json!({ "text": input })).ok()
        });
    }
}
