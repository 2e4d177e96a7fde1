//! The table of losses. Each row is also a row of `docs/limits.md`.

macro_rules! losses {
    ($($variant:ident, $name:literal, $what:literal, $advice:literal;)*) => {
        /// A kind of data that a node discarded, or a limit that it reached.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Loss {
            $(#[doc = $what] $variant,)*
        }

        impl Loss {
            /// Every kind, in the order of the table.
            pub const ALL: &[Self] = &[$(Self::$variant,)*];

            /// Returns the `kind` label in metrics and JSON. Released names never change.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }

            /// Returns what is counted, as a plural noun phrase.
            pub const fn what(self) -> &'static str {
                match self { $(Self::$variant => $what,)* }
            }

            /// Returns what the operator should do.
            pub const fn advice(self) -> &'static str {
                match self { $(Self::$variant => $advice,)* }
            }
        }
    };
}

losses! {
    // Ingest

    // Detection

    // Findings
    FindingStoreFull, "finding_store_full",
        "findings or updates dropped because the finding store is full",
        "close handled findings, or lower `retention_days`";

    // Notifications
    NotificationRejected, "notification_rejected",
        "notifications dropped because the service rejects them while it accepts others",
        "`watchfire notify log` shows the service's reason";
    MailRecipientRejected, "mail_recipient_rejected",
        "mails that did not reach all of their recipients",
        "`watchfire notify log` names the addresses to correct";
    NotificationSummarized, "notification_summarized",
        "incidents that a notification only counted because of the rate limit",
        "see them with `watchfire threats list --open`, or raise the channel's `--severity`";

    // Responses

    // Cluster and API
}
