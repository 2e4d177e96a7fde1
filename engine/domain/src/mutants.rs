//! Deliberate bugs for mutation testing of the chaos checkers. A checker that has never caught its
//! bug proves nothing.
//!
//! Mutants do nothing until [`set_live`] enables one on the simulation's thread. A release build
//! has them only with the `mutants` feature. Without it, [`is_live`] is the constant `false` and
//! the mutated code is optimized out.

macro_rules! mutants {
    ($($name:ident $description:literal,)+) => {
        /// A deliberate bug.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Mutant {
            $(#[doc = $description] $name,)+
        }

        impl Mutant {
            pub const ALL: &[Self] = &[$(Self::$name),+];

            pub const fn name(self) -> &'static str {
                match self { $(Self::$name => stringify!($name),)+ }
            }

            /// Describes the faulty behavior.
            pub const fn description(self) -> &'static str {
                match self { $(Self::$name => $description,)+ }
            }
        }
    };
}

mutants! {
    LeaseNeverLapses "an owner ignores the expiry of its lease",
    DetachedNodeResponds "a node that is cut off from the quorum still responds",
    FenceLetsAllThrough "a receiver accepts a lower epoch",
    NewOwnerDoesNotWait "a new owner starts while the previous one may still act",
    AssignmentKeepsEpoch "an ownership change does not increment the epoch",
    ActivationKeepsEpoch "an activation does not increment the epoch",
    RetryDoneTwice "a retried command is applied twice",
    RulesFallbackOff "rules do not take over when voters are unavailable",
    MissingVoteAgrees "a missing vote counts as agreement",
    SheddingNotCounted "datagrams are shed without being counted",
    QueueWithoutBound "a sender ignores that a mailbox has no credit left",
    FailedNodesKeepWork "a failed node's workloads are not reassigned",
    DigestsForgetTheOld "a changed record's old hash stays in the digests",
    LateVotersWaitedFor "an unresponsive voter never times out",
    RenewalsEnd "a lease is renewed only once",
    CountsAreAdded "merging records sums the counts of the same source",
    ClosedRemovedEarly "a closed finding is removed before it is replicated",
    OpenRemovedToo "garbage collection removes open findings",
    KeptNotLifted "an unreplicated closed finding stays due for deletion",
    TombstonesForgotten "removed findings leave no tombstone",
    ClockIgnoresOthers "the hybrid clock ignores received timestamps",
    FieldNotJoined "a finding's assignee is not merged",
    PartitionNotCompared "anti-entropy skips one partition",
    LeaseWithoutDrift "leases do not allow for clock drift",
    ReleaseOfAnyEpoch "a previous owner's release ends the new owner's lease",
    SecondCrashForgotten "a supervisor drops a child after its second crash",
    BreakerStaysOpen "an open circuit breaker never allows a probe",
    SnapshotForgetsReplies "a snapshot omits the cached client replies",
    SnapshotForgetsIndex "a snapshot's last index is too low by one",
    FormerAnswerCounts "a lost voter's earlier response still counts",
    StaleRenewalsCount "a renewal counts before committed entries are applied",
    RoomLeaks "one message in 100 never returns its credit",
    JournalNotSynced "log entries are acknowledged before they are synced",
    VoteNotStored "a vote is granted before it is persisted",
    StaleReadServed "a linearizable read skips the quorum check",
    AppliedBeforeStored "a leader applies entries before persisting them",
    NoCertificateAccepted "a peer without a certificate is accepted",
    OtherClusterAccepted "a peer with another cluster's certificate is accepted",
    ClosingHidesRise "a closed finding stays closed when its severity rises",
    FailedSyncForgotten "a failed sync is treated as successful",
    SearchHidesGap "a search does not name the records that it cannot reach",
    CopiesCountTwice "a search reads every copy of a record",
    SegmentsNotRepaired "a segment that has lost a copy is not copied again",
    DeliveryNotRetried "a failed notification is treated as delivered",
    TenantIgnored "a request of a tenant is served by the default tenant",
    QuotaIgnored "a tenant may exceed its rate of events",
    ErasureSkipsArchive "an erased name stays in the archive",
    LogsNotSealed "a new log file is written without encryption",
    UplinkForgetsFailures "an edge node treats a failed upload as delivered",
    CountsIgnoreTakeover "a new owner overwrites the count that it has not received",
    LayoutChangeIgnored "a retry ignores that its site was divided differently",
    UndoSkipsAction "an undo is recorded without being performed",
    RunsNotReserved "noise may use up the automatic runs",
    MessagesNotReserved "less severe messages count against a critical one",
}

/// Whether this build includes the mutants.
pub const COMPILED: bool = cfg!(mutants);

#[cfg(mutants)]
std::thread_local! {
    static LIVE: std::cell::Cell<Option<Mutant>> = const { std::cell::Cell::new(None) };
}

/// Enables `mutant` on this thread, or disables all with `None`. Does nothing unless [`COMPILED`].
pub fn set_live(mutant: Option<Mutant>) {
    #[cfg(mutants)]
    LIVE.set(mutant);
    #[cfg(not(mutants))]
    let _ = mutant;
}

#[cfg(mutants)]
pub fn is_live(mutant: Mutant) -> bool {
    LIVE.get() == Some(mutant)
}

#[cfg(not(mutants))]
pub const fn is_live(_mutant: Mutant) -> bool {
    false
}
