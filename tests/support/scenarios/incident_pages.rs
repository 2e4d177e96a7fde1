//! An incident's page and its forms.

use crate::support::session::{Session, between};

/// An incident's page as a user has loaded it.
pub struct Page<'a> {
    pub session: &'a Session,
    pub id: String,
    pub html: String,
}

impl<'a> Page<'a> {
    /// Opens the incident whose row in the list names `host`.
    pub fn open(session: &'a Session, host: &str) -> Self {
        let list = session.wait_for("/incidents", host);
        let row = list.split("<tr id=\"").skip(1).find(|row| row.contains(host)).unwrap();
        let id = row.split_once('"').unwrap().0.to_owned();
        Self { session, html: session.get(&format!("/incidents/{id}")).body, id }
    }

    pub fn panel(&self, id: &str) -> &str {
        between(&self.html, &format!("id=\"{id}\""), "</section>")
    }

    #[track_caller]
    pub fn assert_shows(&self, panel: &str, texts: &[&str]) {
        let panel = self.panel(panel);
        texts.iter().for_each(|text| assert!(panel.contains(text), "no {text} in {panel}"));
    }

    pub fn field(&self, name: &str) -> String {
        between(&self.html, &format!("name=\"{name}\" value=\""), "\"").to_owned()
    }

    /// Submits a form with the findings that the page shows, and loads the page that follows.
    pub fn act(&mut self, act: &str, fields: &[(&str, &str)]) {
        let (back, findings) = (self.field("back"), self.field("findings"));
        let common =
            [("act", act), ("incident", &self.id), ("back", &back), ("findings", &findings)];
        let next = self.session.submit("incident", &[&common[..], fields].concat());
        self.html = self.session.get(&next).body;
    }

    pub fn undo(&mut self) {
        let (token, back) = (self.field("token"), self.field("back"));
        let next = self.session.submit("undo", &[("token", &token), ("back", &back)]);
        self.html = self.session.get(&next).body;
    }
}
