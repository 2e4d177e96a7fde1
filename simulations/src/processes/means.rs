//! Determines which host capabilities a plan needs, and which of its faults the host cannot apply.

use super::probe;
use crate::experiment::Moment;
use crate::plan::{Action, Plan, When};
use std::path::{Path, PathBuf};

/// The host capabilities that a run uses.
#[derive(Clone, Debug, Default)]
pub struct Means {
    /// Whether nodes get their own file systems.
    pub disks: bool,
    /// Whether fsync calls can be delayed.
    pub syncs: bool,
    /// Whether CPU time can be limited.
    pub cores: bool,
    /// The path of libfaketime, if the plan has clock faults.
    pub clock: Option<PathBuf>,
    /// The plan indices of the faults that cannot be applied, with the reason.
    pub missing: Vec<(usize, String)>,
}

const fn needs_clock(action: &Action) -> bool {
    matches!(action, Action::ClockStep(..) | Action::ClockDrift(..))
}

const fn needs_disk(action: &Action) -> bool {
    matches!(action, Action::PowerCut(..) | Action::DiskError(..) | Action::DiskFull(_))
}

impl Means {
    /// Probes the capabilities that `plan` needs. `has_older` is whether there is a binary to
    /// upgrade from.
    pub fn of(plan: &Plan, older: bool) -> Self {
        let any = |needs: fn(&Action) -> bool| plan.faults.iter().any(|f| needs(&f.action));
        let mut means = Self::default();
        let disks = if any(needs_disk) { probe::disks() } else { Ok(()) };
        means.disks = any(needs_disk) && disks.is_ok();
        let slow = |action: &Action| matches!(action, Action::DiskSlow(..));
        let syncs = if any(slow) { probe::syncs() } else { Ok(()) };
        means.syncs = any(slow) && syncs.is_ok();
        let starve = |action: &Action| matches!(action, Action::CpuLimit(..));
        let cores = if any(starve) { probe::cores() } else { Ok(()) };
        means.cores = any(starve) && cores.is_ok();
        if any(needs_clock) {
            means.clock = probe::clock_library();
        }
        for (at, fault) in plan.faults.iter().enumerate() {
            let reason = match &fault.action {
                action if needs_disk(action) => disks.as_ref().err().cloned(),
                action if slow(action) => syncs.as_ref().err().cloned(),
                action if starve(action) => cores.as_ref().err().cloned(),
                action if needs_clock(action) && means.clock.is_none() => {
                    Some("libfaketime is not installed (`apt-get install libfaketime`)".into())
                }
                Action::Upgrade(..) if !older => {
                    Some("name the program that nodes are at first with --upgrade-from".into())
                }
                Action::ActorKill(..) | Action::ActorHang(..) => {
                    Some("actors in processes cannot be reached".into())
                }
                _ => None,
            };
            let unseen = matches!(fault.when, When::On(Moment::Vote | Moment::Snapshot, ..));
            let unseen = unseen.then(|| "what it waits for cannot be seen from outside".into());
            means.missing.extend(reason.or(unseen).map(|reason| (at, reason)));
        }
        means
    }

    /// Returns the environment variables that put a node's wall clock under the harness's control.
    pub fn environment(&self, folder: &Path, name: &str) -> Vec<(String, PathBuf)> {
        let Some(library) = &self.clock else { return Vec::new() };
        vec![
            ("LD_PRELOAD".into(), library.clone()),
            ("FAKETIME_TIMESTAMP_FILE".into(), clock_file(folder, name)),
            // Reread the offset on every call, and leave monotonic timers alone.
            ("FAKETIME_NO_CACHE".into(), "1".into()),
            ("DONT_FAKE_MONOTONIC".into(), "1".into()),
        ]
    }
}

/// Returns the path of the file that holds a node's clock offset.
pub fn clock_file(folder: &Path, name: &str) -> PathBuf {
    folder.join(format!("{name}.clock"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::Experiment;
    use crate::plan::expand;

    #[test]
    fn what_no_host_can_do_is_missing_with_its_reason() {
        let text = r#"
            format = 1
            name = "means"
            world = "processes"
            duration = "10s"
            [topology]
            regions = { eu = 3 }
            [[fault]]
            kind = "kill"
            at = "1s"
            target = "any:1"
            [[fault]]
            kind = "actor-kill"
            at = "1s"
            target = "actor:detection/**"
            [[fault]]
            kind = "pause"
            on = "vote"
            for = "1s"
            target = "subject"
            [[fault]]
            kind = "upgrade"
            at = "1s"
            target = "any:1"
        "#;
        let means = Means::of(&expand(&Experiment::parse(text).unwrap(), 1), false);
        let missing: Vec<usize> = means.missing.iter().map(|(at, _)| *at).collect();
        assert_eq!(missing, [1, 2, 3], "{means:?}");
        assert!(means.missing[1].1.contains("cannot be seen"));
        assert!(!means.disks && means.environment(Path::new("."), "eu-1").is_empty());
    }
}
