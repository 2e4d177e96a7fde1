//! Decides whether a run of `detect` has failed or is incomplete, and chooses its exit code.

use super::Arguments;
use crate::{exit, paths};
use formatting::{list, plural, visible};
use report::RunReport;
use report::model::SourceReport;
use std::process::ExitCode;

/// The incomplete logs that are named at the end. The summary has all.
const MAX_NAMED_LOGS: usize = 3;

/// The inputs to the exit code, apart from the report.
#[derive(Clone, Copy)]
pub struct Circumstances {
    /// Whether a signal ended the run before the end of its input.
    pub is_cancelled: bool,
    /// Whether all rules and indicators of the options were loaded.
    pub is_fully_loaded: bool,
}

/// Marks the sources with more than a few malformed records as incomplete.
pub fn mark_malformed_sources(arguments: &Arguments, report: &mut RunReport) {
    for source in &mut report.sources {
        source.is_incomplete |=
            paths::has_many_malformed(&source.name, &source.counts, &arguments.paths);
    }
}

/// Returns why a run has no result, if so.
pub fn failure(
    arguments: &Arguments,
    report: &RunReport,
    is_cancelled: bool,
) -> Option<&'static str> {
    let sources = || report.sources.iter();
    if report.verdicts.total == 0 && sources().all(|source| source.counts.read == 0) {
        let has_problems = sources().any(|source| !source.problems.is_empty());
        return Some(if has_problems {
            "nothing was read: see the sources above"
        } else {
            "nothing was read: the input is empty"
        });
    }

    // A file that was skipped has no records that could have been misunderstood.
    let is_understood = |source: &SourceReport| {
        source.is_understood() && (source.counts.read > 0 || source.problems.is_empty())
    };
    let is_analyzed = !report.incidents.is_empty() || sources().any(is_understood);
    let has_ended = !arguments.follows() && !is_cancelled;
    (has_ended && !is_analyzed).then_some("no events were analyzed: see the sources above")
}

/// Chooses the exit code of a run that has a result.
pub fn exit_code(arguments: &Arguments, report: &RunReport, run: Circumstances) -> ExitCode {
    let worst = report.incidents.iter().map(|incident| incident.severity).max();
    if arguments.fail_on.is_some_and(|limit| worst.is_some_and(|severity| severity >= limit)) {
        return ExitCode::from(exit::SEVERITY_REACHED);
    }

    let has_gap = |source: &SourceReport| source.has_unread() || source.has_unanalyzed();
    if arguments.strict && report.sources.iter().any(has_gap) {
        eprintln!("watchfire: a part of the input was not analyzed: see the sources above");
        return ExitCode::from(exit::FAILED);
    }
    if arguments.strict && !run.is_fully_loaded {
        eprintln!("watchfire: a part of the rules or indicators was not loaded: see above");
        return ExitCode::from(exit::FAILED);
    }
    if run.is_cancelled {
        return ExitCode::from(exit::INTERRUPTED);
    }

    // A follower is never done, and its problems include those that have passed, such as a log that
    // did not exist at first.
    let is_unread = |source: &&SourceReport| source.is_incomplete && !arguments.follows();
    let unread: Vec<&SourceReport> = report.sources.iter().filter(is_unread).collect();
    print_unread(&unread);
    let has_all_findings = report.overload.findings_dropped == 0;
    arguments.incomplete.exit_code(unread.is_empty() && run.is_fully_loaded && has_all_findings)
}

fn print_unread(sources: &[&SourceReport]) {
    let mut names: Vec<String> =
        sources.iter().take(MAX_NAMED_LOGS).map(|source| visible(&source.name)).collect();
    if sources.len() > names.len() {
        names.push(plural((sources.len() - names.len()) as u64, "other log", "other logs"));
    }
    if !names.is_empty() {
        eprintln!("watchfire: not read in full: {}", list(&names));
    }
}
