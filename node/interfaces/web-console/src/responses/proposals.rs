//! The Respond panel of an incident: the playbooks that apply to each party, and their runs.

use super::{MAX_DETAILED_RUNS, is_open, role_hint, title};
use crate::PageRequest;
use coordination::roles::Resource;
use formatting::{plural, visible};
use maud::{Html, html};
use response_service::message::{PlaybookProposal, RunSummary};

/// Renders the playbooks recommended for a finding, below the earlier `runs` for its entity.
/// A playbook that already has an unfinished run is not offered again.
pub fn proposals(
    request: &PageRequest,
    finding: &str,
    all: &[PlaybookProposal],
    runs: &[RunSummary],
) -> Html {
    let can_write = request.can_write(Resource::Approvals);
    let offered = all.iter().filter(|proposal| !runs.iter().any(|run| is_pending(proposal, run)));
    let (eligible, others): (Vec<_>, Vec<_>) = offered.partition(|proposal| proposal.is_eligible);
    let (open, finished): (Vec<_>, Vec<_>) = runs.iter().partition(|run| is_open(run));

    html! {
        section.panel #respond aria-labelledby="respond-title" {
            header { h2 #respond-title { "Respond" } }

            div.body.stack {
                @for run in open.iter().chain(&finished).take(MAX_DETAILED_RUNS) {
                    p { (title(run)) }
                }
                @if eligible.is_empty() && open.is_empty() {
                    p.soft {
                        "No active playbook applies. "
                        "See the " a href="/playbooks" { "playbooks" } ", or "
                        a href="/playbooks#identity" { "allow disabling accounts" } ". "
                        "To let a server block addresses, run "
                        code { "sudo watchfire setup --allow-blocking" } " on it."
                    }
                }
                @for (index, proposal) in eligible.iter().enumerate() {
                    @let previous = eligible[..index].last().and_then(|other| other.party.as_ref());
                    @let party = proposal.party.as_ref();
                    @let is_best = index == 0 || previous != party;
                    @if let Some(party) = party.filter(|_| is_best) {
                        p.party {
                            code { (visible(&party.name)) } span.soft { " " (party.role) }
                        }
                    }
                    (proposal_details(proposal, finding, is_best, can_write))
                }
                @if !can_write && !eligible.is_empty() { (role_hint(request, "run playbooks")) }

                @if !others.is_empty() {
                    details {
                        summary { "Not applicable" }
                        ul {
                            @for proposal in others {
                                li {
                                    (visible(&proposal.playbook))
                                    @if let Some(party) = &proposal.party {
                                        " for " (visible(&party.name))
                                    }
                                    ": "
                                    (visible(
                                        proposal
                                            .plan
                                            .problems
                                            .first()
                                            .unwrap_or(&proposal.rationale),
                                    ))
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// Renders a playbook with its plan and the button that runs it. A party's best one is expanded.
fn proposal_details(
    proposal: &PlaybookProposal,
    finding: &str,
    is_best: bool,
    can_write: bool,
) -> Html {
    // A node of an earlier release names no finding.
    let finding = if proposal.finding.is_empty() { finding } else { &proposal.finding };
    html! {
        details open[is_best] {
            summary {
                b { (visible(&proposal.playbook)) } " "
                span.soft { (visible(&proposal.rationale)) }
            }
            @if !proposal.description.is_empty() {
                p { (visible(&proposal.description)) }
            }
            ul { @for step in &proposal.plan.steps { li { (visible(step)) } } }
            @if let Some(minutes) = proposal.minutes {
                p.soft {
                    "Takes about " (plural(minutes as u64, "minute", "minutes"))
                    ". You can undo it under Responses."
                }
            }
            form.acts method="post" action="/do/respond" {
                input type="hidden" name="back" value="/responses";
                input type="hidden" name="finding" value=(finding);
                input type="hidden" name="playbook" value=(proposal.playbook);
                @for (name, value) in &proposal.values {
                    input type="hidden" name={ "value." (name) } value=(value);
                }
                button.btn.main[is_best] name="act" value="run" disabled[!can_write] { "Run" }
            }
        }
    }
}

/// Returns whether `run` is still carrying out a proposal.
fn is_pending(proposal: &PlaybookProposal, run: &RunSummary) -> bool {
    let has_same_party =
        proposal.party.is_none() || proposal.values.values().any(|value| *value == run.entity);
    is_open(run) && run.playbook == proposal.playbook && has_same_party
}
