//! Early warnings about a node: an expiring certificate, clock skew and low disk space.

use crate::clock::AHEAD_SECS;
use std::collections::BTreeMap;
use std::time::Duration;

const HOUR: Duration = Duration::from_secs(3_600);
const DAY: Duration = Duration::from_secs(24 * 3_600);

/// A certificate triggers a warning when it has less than this left, and also less than a third of
/// its lifetime, because some are valid for only a week.
pub const CERTIFICATE_LEFT: Duration = Duration::from_secs(30 * 24 * 3_600);

/// Clock skew in seconds that triggers a warning. Leases never compare clocks, but triage updates
/// are ordered by wall time, and from half of [`MAX_SKEW_SECS`] a node relies on its peers' clocks
/// instead. An unsynchronized clock drifts a few seconds per day, so warning at a sixth of that
/// leaves days to fix it.
pub const CLOCK_OFF: f64 = AHEAD_SECS / 12.0;

/// Less free space triggers a warning, because a full disk stops the node. This is twice the
/// largest burst of writes: a bundle and a checkpoint of up to 256 MiB each, and up to 512 MiB of
/// findings after an outage.
pub const ROOM: u64 = 2 << 30;

/// The subject of a warning.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Concern {
    /// The node's certificate expires soon.
    Certificate,
    /// Certificate renewal is failing.
    Renewal,
    /// The wall clock is skewed.
    Clock,
    /// The data disk is nearly full.
    Disk,
}

impl Concern {
    /// Returns the interval at which a persistent warning is repeated.
    const fn again(self) -> Duration {
        match self {
            Self::Certificate => DAY,
            Self::Renewal | Self::Clock | Self::Disk => HOUR,
        }
    }
}

/// The health measurements of a node.
#[derive(Clone, Debug, Default)]
pub struct Vitals {
    /// The certificate's remaining and total lifetime, or `None` if it does not expire.
    pub certificate: Option<(Duration, Duration)>,
    /// The error that prevents an overdue certificate renewal.
    pub not_renewed: Option<String>,
    /// Seconds by which the wall clock is ahead of the cluster median; negative if behind.
    pub clock_ahead: f64,
    /// Free bytes on the data disk, if the host reports them.
    pub room: Option<u64>,
}

/// Human-readable warnings by subject.
pub type Warnings = BTreeMap<Concern, String>;

impl Vitals {
    /// Returns the warnings that currently apply.
    pub fn warnings(&self) -> Warnings {
        let ends = |(left, life): &(Duration, Duration)| *left < CERTIFICATE_LEFT.min(*life / 3);
        let certificate = self.certificate.filter(ends).map(|(left, _)| {
            let ends = match left.as_secs() / DAY.as_secs() {
                0 if left.is_zero() => "has ended".to_owned(),
                days => format!("ends in {days} days"),
            };
            format!(
                "the certificate of this node {ends}, and no other node listens to it then: issue \
                 a new one (`watchfire ca issue`), copy it to the node and send SIGHUP"
            )
        });
        let renewal = self.not_renewed.as_ref().map(|reason| {
            format!("the certificate of this node is not renewed, and it asks again: {reason}")
        });
        let off = self.clock_ahead.abs();
        let clock = (off > CLOCK_OFF).then(|| {
            let side = if self.clock_ahead > 0.0 { "ahead of" } else { "behind" };
            format!(
                "the clock of this machine is {off:.0} s {side} those of most nodes: have NTP set \
                 it, since of two changes of a threat the later one counts"
            )
        });
        let disk = self.room.filter(|room| *room < ROOM).map(|room| {
            format!(
                "{} MiB are free on the disk with the data of this node, and a full disk ends it: \
                 make room",
                room >> 20
            )
        });
        let all = [
            (Concern::Certificate, certificate),
            (Concern::Renewal, renewal),
            (Concern::Clock, clock),
            (Concern::Disk, disk),
        ];
        all.into_iter().filter_map(|(concern, text)| Some((concern, text?))).collect()
    }
}

/// A rate limiter that tracks when each warning was last emitted.
#[derive(Debug, Default)]
pub struct Told(BTreeMap<Concern, Duration>);

impl Told {
    /// Returns the warnings that are due at monotonic time `now` and marks them as emitted.
    pub fn due(&mut self, mut warnings: Warnings, now: Duration) -> Warnings {
        warnings.retain(|concern, _| {
            let due = self.0.get(concern).is_none_or(|told| now >= *told + concern.again());
            if due {
                self.0.insert(*concern, now);
            }
            due
        });
        warnings
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIFE: Duration = Duration::from_secs(90 * 24 * 3_600);

    const GOOD: Vitals = Vitals {
        certificate: Some((CERTIFICATE_LEFT, LIFE)),
        not_renewed: None,
        clock_ahead: 4.9,
        room: Some(ROOM),
    };

    fn only(vitals: Vitals, concern: Concern) -> String {
        let warnings = vitals.warnings();
        assert_eq!(warnings.keys().collect::<Vec<_>>(), [&concern]);
        warnings[&concern].clone()
    }

    #[test]
    fn each_warning_comes_at_its_bound_and_says_what_is() {
        assert_eq!(GOOD.warnings(), Warnings::new());
        let short = Vitals { certificate: Some((3 * DAY, 7 * DAY)), ..GOOD };
        assert_eq!(short.warnings(), Warnings::new(), "it has just been issued");
        assert_eq!(
            Vitals::default().warnings(),
            Warnings::new(),
            "what is not known is no trouble"
        );
        let certificate = Some((CERTIFICATE_LEFT - HOUR, LIFE));
        let told = only(Vitals { certificate, ..GOOD }, Concern::Certificate);
        assert!(told.contains("ends in 29 days"), "{told}");
        let not_renewed = Some("nobody answers".into());
        let told = only(Vitals { not_renewed, ..GOOD }, Concern::Renewal);
        assert!(told.ends_with("nobody answers"), "{told}");
        let told = only(Vitals { clock_ahead: 5.6, ..GOOD }, Concern::Clock);
        assert!(told.contains("6 s ahead of"), "{told}");
        let told = only(Vitals { clock_ahead: -3_600.0, ..GOOD }, Concern::Clock);
        assert!(told.contains("3600 s behind"), "{told}");
        let told = only(Vitals { room: Some(ROOM - 1), ..GOOD }, Concern::Disk);
        assert!(told.starts_with("2047 MiB are free"), "{told}");
    }

    #[test]
    fn what_lasts_is_told_once_in_a_while() {
        let bad = Vitals {
            certificate: Some((DAY, LIFE)),
            not_renewed: Some("nobody answers".into()),
            clock_ahead: 60.0,
            room: Some(0),
        };
        let mut told = Told::default();
        let mut counts = BTreeMap::new();
        for minute in 0..2 * 24 * 60 {
            for (concern, _) in told.due(bad.warnings(), Duration::from_secs(minute * 60)) {
                *counts.entry(concern).or_insert(0) += 1;
            }
        }
        let hourly = [Concern::Renewal, Concern::Clock, Concern::Disk].map(|c| (c, 48));
        let counted = [(Concern::Certificate, 2)].into_iter().chain(hourly);
        assert_eq!(counts, counted.collect());
    }
}
