//! The table of losses. Each row is also a row of `docs/reference/limits.md`.

macro_rules! losses {
    ($($variant:ident, $name:literal, $description:literal, $advice:literal;)*) => {
        /// A kind of data that a node discarded, or a limit that it reached.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Loss {
            $(#[doc = $description] $variant,)*
        }

        impl Loss {
            /// Every kind, in the order of the table.
            pub const ALL: &[Self] = &[$(Self::$variant,)*];

            /// Returns the `kind` label in metrics and JSON. Released names never change.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }

            /// Returns a plural noun phrase that describes the counted items.
            pub const fn description(self) -> &'static str {
                match self { $(Self::$variant => $description,)* }
            }

            /// Returns the recommended operator action.
            pub const fn advice(self) -> &'static str {
                match self { $(Self::$variant => $advice,)* }
            }
        }
    };
}

losses! {
    // Detection
    EventLate, "event_late",
        "logons that arrived over a minute after newer ones of the same host",
        "they were analyzed; check that host's clock, and send old logs in order";
    WindowReset, "window_reset",
        "detection windows cleared because event timestamps were far out of order",
        "sort logs by time before sending them, and correct wrong clocks";
    EntityStateEvicted, "entity_state_evicted",
        "history records of hosts, addresses and accounts dropped because their table is full",
        "expected during floods and scans; otherwise divide the site among more nodes";
    KnownValueEvicted, "known_value_evicted",
        "known programs, networks and other values forgotten because their list is full",
        "expect them to be reported as first seen when they return";
    LogonNotShared, "logon_not_shared",
        "logons analyzed without those of other sites because the identity site did not respond",
        "expected while a region is cut off; otherwise see `watchfire site list`";
    EventNotShared, "event_not_shared",
        "events of a divided site that its other parts did not count because a message was full \
         or a division failed",
        "expected after a division fails; otherwise narrow the rules that correlations refer to";
    CorrelationEvicted, "correlation_evicted",
        "partial matches of correlation rules dropped because the correlation table is full",
        "expected during floods; otherwise narrow the rules that the correlations refer to";
    CorrelationTruncated, "correlation_truncated",
        "events dropped from full correlation windows",
        "shorten the correlation's `timespan`, or group by more fields";
    ActivityEvicted, "activity_evicted",
        "process trees with a match, or steps of an intrusion, dropped for lack of room",
        "search the archive for the missing steps, or divide the hosts among more sites";
    EventUnscored, "event_unscored",
        "events analyzed only by rules because detectors were late or failing",
        "give the node more CPU; `watchfire actors` shows failing detectors";
    AlertOverBudget, "alert_over_budget",
        "alerts of pretrained models withheld because the site has used up its incident budget",
        "label the false findings of these models, or raise the incident budget";
    WindowUnscored, "window_unscored",
        "unusual windows of hosts and accounts not scored because detectors were late or failing",
        "`watchfire actors` shows failing detectors";
    WindowEventSkipped, "window_event_skipped",
        "events left out of host and account windows because they were hours late or far ahead",
        "rules still applied; send logs of the same period together, and correct wrong clocks";
    RuleEngineFailed, "rule_engine_failed",
        "events not matched against rules because the rule engine failed",
        "report this as a bug, with the node's log and your custom rules";
    BatchAbandoned, "batch_abandoned",
        "event batches not fully analyzed because a detection component did not respond",
        "report this as a bug, with the node's log";
    FindingOverflow, "finding_overflow",
        "events merged into a `many sources` finding because too many findings are held in \
         memory for the same kind of attack or sender",
        "review that finding, and add an exception for the noise";
    FindingTableFull, "finding_table_full",
        "matching events that got no finding because too many findings are held in memory",
        "analyze fewer hours of logs at a time";
    FindingStoreCrowded, "finding_store_crowded",
        "findings merged into a `many sources` finding because the nearly full finding store \
         has too many findings for the same kind of attack or sender",
        "close triaged findings, and lower `retention.findings_days` to delete them sooner";
    FindingExampleDropped, "finding_example_dropped",
        "events not stored as examples because their finding reached its limit of examples",
        "read the original log for that entity and hour";
    IndicatorHitDropped, "indicator_hit_dropped",
        "indicator hits dropped because one event matched more than eight indicators",
        "the most severe hits are in the finding; read the original log for the others";

    // Findings
    FindingStoreFull, "finding_store_full",
        "findings or updates dropped because the finding store is full",
        "close triaged findings, and lower `retention.findings_days` to delete them sooner";
    FindingReplicaInvalid, "finding_replica_invalid",
        "findings from other nodes that this node rejected as invalid",
        "the node's log has the reason; compare the nodes' releases and clocks";
    FindingEvidenceEvicted, "finding_evidence_evicted",
        "old findings and their example events deleted because this node's store is full",
        "export findings that you must retain";
    FindingResumeLimit, "finding_resume_limit",
        "node restarts with more findings held in memory than the node can restore",
        "expect the older findings to be reported again if their attacks continue";
    LabelNotLearned, "label_not_learned",
        "analyst labels not learned because of the label limit or an error",
        "remove labels that you no longer need; the node's log shows any error";
    EntityCheckpointEvicted, "entity_checkpoint_evicted",
        "history records of hosts, addresses and accounts left out of a full failover checkpoint",
        "expect the least recently active entities to be relearned after a failover";
    EntityCheckpointIncomplete, "entity_checkpoint_incomplete",
        "takeovers from another node in which host, address and account history arrived incomplete",
        "check the network within the region; recent entity history is relearned";
    EntityStateUnreadable, "entity_state_unreadable",
        "history records of hosts, addresses and accounts that could not be restored",
        "check that all nodes run the same release; these entities are relearned";

    // Notifications
    NotificationRejected, "notification_rejected",
        "notifications dropped because the receiving service rejected those particular messages",
        "`watchfire notify log` shows the service's reason";
    MailRecipientRejected, "mail_recipient_rejected",
        "emails that did not reach all of their recipients",
        "`watchfire notify log` names the addresses to correct";
    NotificationSummarized, "notification_summarized",
        "incidents that were only counted in a summary notification because of the rate limit",
        "see `watchfire findings list --open`, or raise the channel's `--severity`";

    // Responses
    AutomaticResponseLimit, "automatic_response_limit",
        "automatic responses held back by a limit or its reserve",
        "start urgent ones with `watchfire respond run`";
    AutomaticResponseFailed, "automatic_response_failed",
        "failed attempts to start an automatic response",
        "the node's log has the reason, such as a playbook without an active version";
    ResponseOutputDropped, "response_output_dropped",
        "outputs of playbook steps dropped because they are too long",
        "reduce the command's output";

    // Cluster and API
    AuditEntryMissing, "audit_entry_missing",
        "audit entries missing from this node's audit file",
        "read them from `audit.jsonl` of another node";
    AuditEntryNotCommitted, "audit_entry_not_committed",
        "operator commands that may be missing from the audit log",
        "the node's log has their audit entries";
    SignInNotAudited, "sign_in_not_audited",
        "failed sign-ins left out of the audit log because there were too many",
        "the node's log has each with its address; look for password guessing";
    StreamEventMissed, "stream_event_missed",
        "events that a slow client of the event stream missed",
        "have the client read `/api/v1/findings` again after a `lagged` event";
    ApiConnectionDropped, "api_connection_dropped",
        "API connections closed at the connection limit",
        "spread clients over more nodes, and look for one that leaks connections";
    ApiRateLimited, "api_rate_limited",
        "API requests refused by a rate limit",
        "send larger batches, give each sender its own key, and check that it retries on 429";
    ApiBodyTooLarge, "api_body_too_large",
        "API requests refused because their body is too large",
        "send smaller requests";
    StreamRefused, "stream_refused",
        "event streams refused at the stream limit",
        "spread clients over more nodes";
    PeerConnectionDropped, "peer_connection_dropped",
        "connections to the cluster port closed at the connection or handshake limit",
        "look for a scanner, or for a client that leaks connections";
    CommandOverLimit, "command_over_limit",
        "commands refused because of a size or capacity limit",
        "the error that the caller received names the limit";
    ExportTruncated, "export_truncated",
        "findings left out of the table of a PDF export",
        "narrow the export, or use another format";
    TraceExportFailed, "trace_export_failed",
        "batches of trace spans that the collector did not accept",
        "check the collector at `traces.endpoint`";
    TraceSpanDropped, "trace_span_dropped",
        "trace spans dropped because the export queue is full",
        "check the collector at `traces.endpoint`, or lower `traces.share`";
    // Archive
    ArchiveRecordDropped, "archive_record_dropped",
        "records that were analyzed but could not be archived",
        "check the space and the speed of the archive's disk";
    ArchiveFrameDamaged, "archive_frame_damaged",
        "damaged parts of the archive's journals",
        "check the archive's disk";
    ArchiveRecordLost, "archive_record_lost",
        "archived records that were lost with their last copy",
        "`watchfire search '* | count'` names their times; restore their segments from a backup";
    ArchiveRecordEvicted, "archive_record_evicted",
        "archived records deleted before their retention ended or before their upload",
        "raise `archive.max_gb`, lower `retention.archive_days`, or check the bucket";
    ArchiveRecordNotAnalyzed, "archive_record_not_analyzed",
        "deferred records that were deleted, or whose site was removed, before their analysis",
        "add capacity, or raise `archive.max_gb`";
}
