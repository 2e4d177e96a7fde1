//! Delivers plain-text email over SMTP.

use crate::notices::IncidentNotice;
use crate::oauth::OAuthClient;
use crate::protocol::{
    ChannelDriver, ChannelResponse, DeliveryContext, DeliveryStep, Email, HumanChannel,
    NotificationChannel, Payload, SendOutcome, SmtpTls,
};
use crate::secret::Secret;
use crate::settings_error::SettingsError;
use formatting::visible;
use host::address::{EgressPolicy, Encryption};
use lettre::Address;
use lettre::address::Envelope;
use lettre::message::header::ContentType;
use lettre::message::{Mailbox, Message};
use serde::{Deserialize, Serialize};
use std::time::{Duration, UNIX_EPOCH};
use utoipa::ToSchema;

/// The port for implicit TLS. Other ports use `STARTTLS`.
const IMPLICIT_TLS_PORT: &str = ":465";

/// Recipients per channel.
const MAX_RECIPIENTS: usize = 50;

/// An email channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MailChannel {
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
    /// The OAuth client with which the user authenticates (XOAUTH2), instead of a password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub oauth: Option<OAuthClient>,
    /// The host name for the `EHLO` greeting. Defaults to the sender's domain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub greeting: Option<String>,
}

impl MailChannel {
    pub fn new(to: Vec<String>, from: String, server: String, tcp: bool) -> Self {
        Self {
            to,
            from,
            server,
            user: None,
            password: Secret::default(),
            tcp,
            oauth: None,
            greeting: None,
        }
    }

    #[must_use]
    pub fn with_credentials(self, user: String, password: Secret) -> Self {
        Self { user: Some(user), password, ..self }
    }

    fn tls_mode(&self) -> SmtpTls {
        if self.tcp {
            SmtpTls::None
        } else if self.server.ends_with(IMPLICIT_TLS_PORT) {
            SmtpTls::Implicit
        } else {
            SmtpTls::StartTls
        }
    }

    fn build_email(&self, notice: &IncidentNotice, ctx: DeliveryContext<'_>) -> Option<Email> {
        let address = |text: &String| text.parse::<Address>().ok();
        let from = address(&self.from)?;
        let to: Vec<Address> = self.to.iter().filter_map(address).collect();

        let at = UNIX_EPOCH + Duration::from_secs(ctx.now.secs().try_into().unwrap_or_default());
        let mut builder = Message::builder()
            .from(Mailbox::new(Some("Watchfire".into()), from.clone()))
            .subject(visible(&notice.title()))
            .date(at)
            // Thread the messages of one incident.
            .references(format!("<{}@watchfire>", notice.lead))
            .message_id(Some(format!("<{}@watchfire>", notice.id())))
            .header(ContentType::TEXT_PLAIN);
        for recipient in &to {
            builder = builder.to(Mailbox::new(None, recipient.clone()));
        }

        let mut text = notice.title() + "\n\n";
        for (name, value) in notice.facts() {
            text += &format!("{name}: {value}\n");
        }

        Some(Email {
            server: self.server.clone(),
            tls: self.tls_mode(),
            greeting: self.greeting.clone().unwrap_or_else(|| from.domain().to_owned()),
            account: self.user.clone().map(|user| (user, self.password.clone())),
            envelope: Envelope::new(Some(from), to).ok()?,
            text: builder.body(text).ok()?.formatted(),
        })
    }
}

impl NotificationChannel for MailChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Human(self)
    }

    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError> {
        if self.to.is_empty() || self.to.len() > MAX_RECIPIENTS {
            let reason = format!("expected 1 to {MAX_RECIPIENTS} recipient addresses");
            return Err(SettingsError::invalid("to", reason));
        }
        let invalid = |address: &&String| address.parse::<Address>().is_err();
        if let Some(invalid) = self.to.iter().chain([&self.from]).find(invalid) {
            let reason = format!("invalid email address {invalid:?}");
            return Err(SettingsError::invalid("address", reason));
        }

        let is_host_name = |name: &String| {
            !name.is_empty()
                && name.bytes().all(|b| b.is_ascii_alphanumeric() || b"-.".contains(&b))
        };
        if !self.greeting.iter().all(is_host_name) {
            let reason = "invalid greeting: expected a host name";
            return Err(SettingsError::invalid("greeting", reason));
        }
        if self.oauth.is_some() && self.user.is_none() {
            let reason = "OAuth requires the user whose mailbox sends the messages";
            return Err(SettingsError::invalid("user", reason));
        }
        let encryption = if self.tcp { Encryption::Plain } else { Encryption::Tls };
        Ok(policy.check_server(&self.server, encryption)?)
    }

    fn destination(&self) -> String {
        format!("{} via {}", self.to.join(", "), self.server)
    }

    fn oauth(&self) -> Option<OAuthClient> {
        self.oauth.clone()
    }
}

impl HumanChannel for MailChannel {
    /// Returns the email on the first call, and the outcome once `ctx` has the server's reply.
    fn step(&self, notice: &IncidentNotice, ctx: DeliveryContext<'_>) -> DeliveryStep {
        let Some(ChannelResponse { status, body, .. }) = ctx.responses.first() else {
            return match self.build_email(notice, ctx) {
                Some(email) => DeliveryStep::Send(Payload::Email(email)),
                None => DeliveryStep::Done(SendOutcome::Refused("cannot build the email".into())),
            };
        };

        let reason = format!("SMTP {status}: {}", String::from_utf8_lossy(body));
        DeliveryStep::Done(match status {
            200..300 if body.is_empty() => SendOutcome::Accepted,
            // The body names the recipients that were rejected.
            200..300 => SendOutcome::Partial(vec![(0, String::from_utf8_lossy(body).into_owned())]),
            // The message may be at fault (too large, spam), or the channel (a full mailbox, a
            // relay that denies access). The delivery loop finds out which.
            552 | 554 => SendOutcome::Refused(reason),
            _ => SendOutcome::Retry { reason, after_secs: None },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{context, golden, hostile_notice};

    #[test]
    fn hostile_text_cannot_inject_headers() {
        let to = vec!["soc@example.com".to_owned()];
        let mail =
            MailChannel::new(to, "w@example.com".into(), "smtp.example.com:587".into(), false);
        mail.check(EgressPolicy::default()).unwrap();
        let email = mail.build_email(&hostile_notice(), context(&[])).unwrap();
        assert_eq!(email.tls, SmtpTls::StartTls);
        let text = String::from_utf8(email.text).unwrap();
        let (head, _) = text.split_once("\r\n\r\n").unwrap();
        let is_field = |line: &str| line.starts_with(' ') || line.split_once(": ").is_some();
        assert!(head.split("\r\n").all(is_field) && !head.contains("Bcc"), "{head}");
        golden("mail.txt", &text.replace('\r', ""));
        let invalid = MailChannel::new(
            vec!["a@b\r\nBcc: c@d".into()],
            "w@example.com".into(),
            "s:1".into(),
            false,
        );
        assert!(invalid.check(EgressPolicy::default()).is_err());
    }
}
