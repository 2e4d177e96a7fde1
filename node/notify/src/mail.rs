//! Delivers plain-text email over SMTP.

use super::config::Secret;
use super::sending::{Answer, Around, Judged, Piece, Step, Tells};
use super::stories::Story;
use host::address::Allowed;
use lettre::Address;
use lettre::address::Envelope;
use lettre::message::header::ContentType;
use lettre::message::{Mailbox, Message};
use serde::{Deserialize, Serialize};
use std::time::{Duration, UNIX_EPOCH};
use text::visible;
use utoipa::ToSchema;

/// The port for implicit TLS. Other ports use `STARTTLS`.
const WRAPPED: &str = ":465";

/// Recipients per channel.
const MOST: usize = 50;

/// An email channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Mail {
    /// Recipient addresses.
    #[schema(example = json!(["soc@example.com"]))]
    to: Vec<String>,
    /// Sender address.
    #[schema(example = "watchfire@example.com")]
    from: String,
    /// SMTP server and port: 465 for implicit TLS, or 587 for `STARTTLS`.
    #[schema(example = "smtp.example.com:465")]
    server: String,
    /// User name, if the server requires authentication.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    /// The user's password.
    #[serde(default)]
    #[schema(value_type = String)]
    password: Secret,
    /// Connect without TLS.
    #[serde(default)]
    tcp: bool,
}

/// The TLS mode of an SMTP connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tls {
    None,
    /// TLS from the start of the connection.
    Wrapped,
    /// Mandatory `STARTTLS`.
    Started,
}

/// An email with its delivery settings.
#[derive(Clone, PartialEq)]
pub struct Letter {
    /// The server's `host:port`.
    pub server: String,
    pub tls: Tls,
    /// The user name and password.
    pub account: Option<(String, Secret)>,
    pub envelope: Envelope,
    /// The formatted message, including headers.
    pub text: Vec<u8>,
}

impl Mail {
    pub fn new(to: Vec<String>, from: String, server: String, tcp: bool) -> Self {
        Self { to, from, server, user: None, password: Secret::default(), tcp }
    }

    /// Sets the SMTP credentials.
    #[must_use]
    pub fn with(self, user: String, password: Secret) -> Self {
        Self { user: Some(user), password, ..self }
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        if self.to.is_empty() || self.to.len() > MOST {
            return Err(format!("to: one to {MOST} addresses"));
        }
        let wrong = |address: &&String| address.parse::<Address>().is_err();
        if let Some(wrong) = self.to.iter().chain([&self.from]).find(wrong) {
            return Err(format!("{wrong:?} is no address of mail"));
        }
        allowed.check_server(&self.server, self.tcp)
    }

    /// Returns the destination, for display.
    pub fn place(&self) -> String {
        format!("{} by {}", self.to.join(", "), self.server)
    }

    fn letter(&self, story: &Story, around: Around<'_>) -> Option<Letter> {
        let address = |text: &String| text.parse::<Address>().ok();
        let (from, to) = (address(&self.from)?, self.to.iter().filter_map(address));
        let to: Vec<Address> = to.collect();
        let at = UNIX_EPOCH + Duration::from_secs(around.now.secs().try_into().unwrap_or_default());
        let mut builder = Message::builder()
            .from(Mailbox::new(Some("Watchfire".into()), from.clone()))
            .subject(visible(&story.title()))
            .date(at)
            // Thread the messages of one incident.
            .references(format!("<{}@watchfire>", story.lead))
            .message_id(Some(format!("<{}@watchfire>", story.id())))
            .header(ContentType::TEXT_PLAIN);
        for one in &to {
            builder = builder.to(Mailbox::new(None, one.clone()));
        }
        let mut text = story.title() + "\n\n";
        for (name, value) in story.facts() {
            text += &format!("{name}: {value}\n");
        }
        let tls = match self.tcp {
            true => Tls::None,
            false if self.server.ends_with(WRAPPED) => Tls::Wrapped,
            false => Tls::Started,
        };
        Some(Letter {
            server: self.server.clone(),
            tls,
            account: self.user.clone().map(|user| (user, self.password.clone())),
            envelope: Envelope::new(Some(from), to).ok()?,
            text: builder.body(text).ok()?.formatted(),
        })
    }
}

impl Tells for Mail {
    fn step(&self, story: &Story, around: Around<'_>, answers: &[Answer]) -> Step {
        let Some(Answer { status, body, .. }) = answers.first() else {
            return match self.letter(story, around) {
                Some(letter) => Step::Send(Piece::Letter(letter)),
                None => Step::Over(Judged::Refused("no letter can be made of it".into())),
            };
        };
        let why = format!("SMTP {status}: {}", String::from_utf8_lossy(body));
        Step::Over(match status {
            200..300 if body.is_empty() => Judged::Taken,
            // The body names the recipients that were rejected.
            200..300 => Judged::Partly(vec![(0, String::from_utf8_lossy(body).into_owned())]),
            // Too large or spam, but also a full mailbox or a relay that denies access.
            552 | 554 => Judged::Refused(why),
            _ => Judged::Again(why, None),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{around, golden, hostile_story};

    #[test]
    fn hostile_text_adds_no_line_to_the_head() {
        let to = vec!["soc@example.com".to_owned()];
        let mail = Mail::new(to, "w@example.com".into(), "smtp.example.com:587".into(), false);
        mail.check(Allowed::default()).unwrap();
        let letter = mail.letter(&hostile_story(), around()).unwrap();
        assert_eq!(letter.tls, Tls::Started);
        let text = String::from_utf8(letter.text).unwrap();
        let (head, _) = text.split_once("\r\n\r\n").unwrap();
        let is_field = |line: &str| line.starts_with(' ') || line.split_once(": ").is_some();
        assert!(head.split("\r\n").all(is_field) && !head.contains("Bcc"), "{head}");
        golden("mail.txt", &text.replace('\r', ""));
        let wrong =
            Mail::new(vec!["a@b\r\nBcc: c@d".into()], "w@example.com".into(), "s:1".into(), false);
        assert!(wrong.check(Allowed::default()).is_err());
    }
}
