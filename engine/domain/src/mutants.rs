//! Deliberate bugs for mutation testing of the chaos checkers. A checker that has never caught its
//! bug proves nothing.
//!
//! Mutants do nothing until [`set_live`] enables one on the simulation's thread. A release build
//! has them only with the `mutants` feature. Without it, [`is_live`] is the constant `false` and
//! the mutated code is optimized out.

/// The rarity of a mutant's symptoms, which determines how many seeds may be needed to detect it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MutantClass {
    /// Visible in most runs with faults.
    Loud,
    /// Needs a combination of faults.
    Medium,
    /// Needs a rare interleaving.
    Rare,
}

/// The kind of simulation in which a mutant can be detected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MutantWorld {
    /// The simulation of the engine's state machines.
    Virtual,
    /// The in-process cluster, which adds consensus storage and responses to peers.
    InProcess,
    /// The in-process cluster with the workloads that use the services of its nodes.
    WholeNode,
}

macro_rules! mutants {
    ($($name:ident $class:ident $world:ident $description:literal,)+) => {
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

            pub const fn class(self) -> MutantClass {
                match self { $(Self::$name => MutantClass::$class,)+ }
            }

            pub const fn world(self) -> MutantWorld {
                match self { $(Self::$name => MutantWorld::$world,)+ }
            }

            /// Returns the number of seeds within which the mutant must be detected.
            pub const fn seeds(self) -> u64 {
                match (self.class(), self.world()) {
                    (MutantClass::Loud, _) => 20,
                    (MutantClass::Medium, MutantWorld::Virtual) => 200,
                    (MutantClass::Medium, _) => 50,
                    (MutantClass::Rare, MutantWorld::Virtual) => 5_000,
                    (MutantClass::Rare, _) => 500,
                }
            }
        }
    };
}

mutants! {
    LeaseNeverLapses Loud Virtual "an owner ignores the expiry of its lease",
    DetachedNodeResponds Medium InProcess "a node that is cut off from the quorum still responds",
    FenceLetsAllThrough Loud Virtual "a receiver accepts a lower epoch",
    NewOwnerDoesNotWait Loud Virtual "a new owner starts while the previous one may still act",
    AssignmentKeepsEpoch Loud Virtual "an ownership change does not increment the epoch",
    ActivationKeepsEpoch Loud Virtual "an activation does not increment the epoch",
    RetryDoneTwice Loud Virtual "a retried command is applied twice",
    RulesFallbackOff Loud Virtual "rules do not take over when voters are unavailable",
    MissingVoteAgrees Loud Virtual "a missing vote counts as agreement",
    SheddingNotCounted Loud Virtual "events are shed without being counted",
    QueueWithoutBound Loud Virtual "admission control ignores its limit",
    FailedNodesKeepWork Loud Virtual "a failed node's workloads are not reassigned",
    DigestsForgetTheOld Loud Virtual "a changed record's old hash stays in the digests",
    LateVotersWaitedFor Loud Virtual "an unresponsive voter never times out",
    RenewalsEnd Loud Virtual "a lease is renewed only once",
    CountsAreAdded Medium Virtual "merging records sums the counts of the same source",
    ClosedRemovedEarly Medium Virtual "a closed finding is removed before it is replicated",
    OpenRemovedToo Medium Virtual "garbage collection removes open findings",
    KeptNotLifted Medium Virtual "an unreplicated closed finding stays due for deletion",
    TombstonesForgotten Medium Virtual "removed findings leave no tombstone",
    ClockIgnoresOthers Medium Virtual "the hybrid clock ignores received timestamps",
    FieldNotJoined Medium Virtual "a finding's assignee is not merged",
    PartitionNotCompared Medium Virtual "anti-entropy skips one partition",
    LeaseWithoutDrift Medium Virtual "leases do not allow for clock drift",
    ReleaseOfAnyEpoch Medium Virtual "a previous owner's release ends the new owner's lease",
    SecondCrashForgotten Medium Virtual "a supervisor drops a child after its second crash",
    BreakerStaysOpen Medium Virtual "an open circuit breaker never allows a probe",
    SnapshotForgetsReplies Medium Virtual "a snapshot omits the cached client replies",
    SnapshotForgetsIndex Medium Virtual "a snapshot's last index is too low by one",
    FormerAnswerCounts Rare Virtual "a lost voter's earlier response still counts",
    StaleRenewalsCount Rare Virtual "a renewal counts before committed entries are applied",
    RoomLeaks Rare Virtual "one admitted batch in 100 never releases its capacity",
    JournalNotSynced Loud InProcess "log entries are acknowledged before they are synced",
    VoteNotStored Loud InProcess "a vote is granted before it is persisted",
    StaleReadServed Loud InProcess "a linearizable read skips the quorum check",
    AppliedBeforeStored Loud InProcess "a leader applies entries before persisting them",
    NoCertificateAccepted Loud InProcess "a peer without a certificate is accepted",
    OtherClusterAccepted Loud InProcess "a peer with another cluster's certificate is accepted",
    ClosingHidesRise Medium InProcess "a closed finding stays closed when its severity rises",
    FailedSyncForgotten Rare InProcess "a failed sync is treated as successful",
    SearchHidesGap Medium WholeNode "a search does not name the records that it cannot reach",
    CopiesCountTwice Loud WholeNode "a search reads every copy of a record",
    SegmentsNotRepaired Rare WholeNode "a segment that has lost a copy is not copied again",
    DeliveryNotRetried Loud WholeNode "a failed notification is treated as delivered",
    TenantIgnored Loud WholeNode "a request of a tenant is served by the default tenant",
    QuotaIgnored Loud WholeNode "a tenant may exceed its rate of events",
    ErasureSkipsArchive Loud WholeNode "an erased name stays in the archive",
    LogsNotSealed Loud WholeNode "a new log file is written without encryption",
    UplinkForgetsFailures Loud WholeNode "an edge node treats a failed upload as delivered",
    CountsIgnoreTakeover Loud WholeNode "a new owner overwrites the count that it has not received",
    LayoutChangeIgnored Loud WholeNode "a retry ignores that its site was divided differently",
    UndoSkipsAction Loud WholeNode "an undo is recorded without being performed",
    RunsNotReserved Loud WholeNode "noise may use up the automatic runs",
    MessagesNotReserved Loud WholeNode "less severe messages count against a critical one",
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
