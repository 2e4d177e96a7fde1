//! Deliberate bugs for mutation testing of the chaos checkers. A checker that has never caught its
//! bug proves nothing.
//!
//! Mutants are compiled only with the `mutants` feature and do nothing until [`set_live`] enables
//! one on the simulation's thread. Without the feature, [`is_live`] is the constant `false` and the
//! mutated code is optimized out.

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
                    (MutantClass::Medium, MutantWorld::InProcess) => 50,
                    (MutantClass::Rare, MutantWorld::Virtual) => 5_000,
                    (MutantClass::Rare, MutantWorld::InProcess) => 500,
                }
            }
        }
    };
}

mutants! {
    LeaseNeverLapses Loud Virtual "an owner ignores that its lease has lapsed",
    FenceLetsAllThrough Loud Virtual "a receiver accepts a lower epoch",
    NewOwnerDoesNotWait Loud Virtual "a new owner is acknowledged while the former one may act",
    AssignmentKeepsEpoch Loud Virtual "a change of owners gives no new epoch",
    ActivationKeepsEpoch Loud Virtual "an activation gives no new epoch",
    RetryDoneTwice Loud Virtual "a command that is repeated is done again",
    RulesFallbackOff Loud Virtual "rules do not decide when the voters cannot",
    MissingVoteAgrees Loud Virtual "a missing vote counts as agreement",
    SheddingNotCounted Loud Virtual "events are shed without being counted",
    QueueWithoutBound Loud Virtual "admission forgets its limit",
    FailedNodesKeepWork Loud Virtual "what a failed node owned stays with it",
    DigestsForgetTheOld Loud Virtual "a changed record's former hash stays in the digests",
    LateVotersWaitedFor Loud Virtual "a voter that does not answer is waited for without end",
    RenewalsEnd Loud Virtual "a lease is renewed once and never again",
    CountsAreAdded Medium Virtual "counts of one log are added when records meet",
    ClosedRemovedEarly Medium Virtual "a closed threat is removed before others know of it",
    OpenRemovedToo Medium Virtual "threats that are open are collected, too",
    KeptNotLifted Medium Virtual "a closed threat that others lack stays below the floor",
    TombstonesForgotten Medium Virtual "nobody remembers that a removed threat was closed",
    ClockIgnoresOthers Medium Virtual "the hybrid clock is not advanced by what is received",
    FieldNotJoined Medium Virtual "who works on a threat is not joined",
    PartitionNotCompared Medium Virtual "one partition is left out when nodes compare",
    LeaseWithoutDrift Medium Virtual "leases reckon with clocks that are exact",
    ReleaseOfAnyEpoch Medium Virtual "a former owner's release takes the new one's lease",
    SecondCrashForgotten Medium Virtual "a supervisor forgets a child on its second crash",
    BreakerStaysOpen Medium Virtual "a breaker never lets a probe through",
    SnapshotForgetsReplies Medium Virtual "a snapshot has no replies to clients",
    SnapshotForgetsIndex Medium Virtual "a snapshot says that it ends one entry earlier",
    FormerAnswerCounts Rare Virtual "what a voter said before it ended counts after it is lost",
    StaleRenewalsCount Rare Virtual "a renewal counts before what was agreed on is applied here",
    RoomLeaks Rare Virtual "one admitted batch of a hundred gives its room never back",
    JournalNotSynced Loud InProcess "what is appended is acknowledged before it is synced",
    VoteNotStored Loud InProcess "a vote is given before it is stored",
    StaleReadServed Loud InProcess "a read that must be fresh asks no majority",
    AppliedBeforeStored Loud InProcess "a leader applies what its own disk lacks",
    NoCertificateAccepted Loud InProcess "a peer that shows no certificate is let in",
    OtherClusterAccepted Loud InProcess "a peer with a certificate of another cluster is let in",
    FailedSyncForgotten Rare InProcess "a failed sync is taken for a good one",
}

/// Whether this build includes the mutants.
pub const COMPILED: bool = cfg!(feature = "mutants");

#[cfg(feature = "mutants")]
std::thread_local! {
    static LIVE: std::cell::Cell<Option<Mutant>> = const { std::cell::Cell::new(None) };
}

/// Enables `mutant` on this thread, or disables all with `None`. Needs the `mutants` feature.
pub fn set_live(mutant: Option<Mutant>) {
    #[cfg(feature = "mutants")]
    LIVE.set(mutant);
    #[cfg(not(feature = "mutants"))]
    let _ = mutant;
}

#[cfg(feature = "mutants")]
pub fn is_live(mutant: Mutant) -> bool {
    LIVE.get() == Some(mutant)
}

#[cfg(not(feature = "mutants"))]
pub const fn is_live(_mutant: Mutant) -> bool {
    false
}
