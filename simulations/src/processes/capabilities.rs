//! Determines which host capabilities a plan needs, and which of its faults the host cannot apply.

use super::probe;
use crate::experiment::Trigger;
use crate::plan::{FaultAction, FaultStart, Plan};
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Default)]
pub struct HostCapabilities {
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

const fn needs_clock(action: &FaultAction) -> bool {
    matches!(action, FaultAction::ClockStep(..) | FaultAction::ClockDrift(..))
}

const fn needs_disk(action: &FaultAction) -> bool {
    matches!(
        action,
        FaultAction::PowerCut(..) | FaultAction::DiskError(..) | FaultAction::DiskFull(_)
    )
}

impl HostCapabilities {
    /// Probes the capabilities that `plan` needs. `has_older` is whether there is a binary to
    /// upgrade from.
    pub fn probe(plan: &Plan, has_older: bool) -> Self {
        let any = |needs: fn(&FaultAction) -> bool| plan.has_fault(needs);
        let mut capabilities = Self::default();
        let disks = if any(needs_disk) { probe::disks() } else { Ok(()) };
        capabilities.disks = any(needs_disk) && disks.is_ok();
        let slow = |action: &FaultAction| matches!(action, FaultAction::DiskSlow(..));
        let syncs = if any(slow) { probe::syncs() } else { Ok(()) };
        capabilities.syncs = any(slow) && syncs.is_ok();
        let limits_cpu = |action: &FaultAction| matches!(action, FaultAction::CpuLimit(..));
        let cores = if any(limits_cpu) { probe::cores() } else { Ok(()) };
        capabilities.cores = any(limits_cpu) && cores.is_ok();
        if any(needs_clock) {
            capabilities.clock = probe::clock_library();
        }
        for (at, fault) in plan.faults.iter().enumerate() {
            let reason = match &fault.action {
                action if needs_disk(action) => disks.as_ref().err().cloned(),
                action if slow(action) => syncs.as_ref().err().cloned(),
                action if limits_cpu(action) => cores.as_ref().err().cloned(),
                action if needs_clock(action) && capabilities.clock.is_none() => {
                    Some("libfaketime is not installed (`apt-get install libfaketime`)".into())
                }
                FaultAction::Upgrade(..) if !has_older => {
                    Some("no older binary to start from; specify one with --upgrade-from".into())
                }
                FaultAction::ActorKill(..) | FaultAction::ActorHang(..) => {
                    Some("`--world processes` does not support actor faults".into())
                }
                _ => None,
            };
            let unobservable =
                matches!(fault.when, FaultStart::On(Trigger::Vote | Trigger::Snapshot, ..));
            let hint = "`on = \"vote\"` and `on = \"snapshot\"` do not work with --world processes";
            let unobservable = unobservable.then(|| hint.into());
            capabilities.missing.extend(reason.or(unobservable).map(|reason| (at, reason)));
        }
        capabilities
    }

    /// Returns the environment variables that put a node's wall clock under the harness's control.
    pub fn environment(&self, dir: &Path, name: &str) -> Vec<(String, PathBuf)> {
        let Some(library) = &self.clock else { return Vec::new() };
        vec![
            ("LD_PRELOAD".into(), library.clone()),
            ("FAKETIME_TIMESTAMP_FILE".into(), clock_file(dir, name)),
            // Reread the offset on every call, and leave monotonic timers alone.
            ("FAKETIME_NO_CACHE".into(), "1".into()),
            ("DONT_FAKE_MONOTONIC".into(), "1".into()),
        ]
    }
}

/// Returns the path of the file that holds a node's clock offset.
pub fn clock_file(dir: &Path, name: &str) -> PathBuf {
    dir.join(format!("{name}.clock"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::Experiment;
    use crate::plan::expand;

    #[test]
    fn unsupported_faults_are_listed_with_reasons() {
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
        let capabilities =
            HostCapabilities::probe(&expand(&Experiment::parse(text).unwrap(), 1), false);
        let missing: Vec<usize> = capabilities.missing.iter().map(|(at, _)| *at).collect();
        assert_eq!(missing, [1, 2, 3], "{capabilities:?}");
        assert!(capabilities.missing[1].1.contains("do not work with --world processes"));
        assert!(!capabilities.disks && capabilities.environment(Path::new("."), "eu-1").is_empty());
    }
}
