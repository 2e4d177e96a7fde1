//! The audit page: recent changes, and the integrity of their hash chain.
//!
//! Each entry's hash covers the previous hash, so a changed or missing entry breaks the chain.

use super::widgets::{empty_state, time_tag, url_encode};
use super::{Console, PageContent, PageRequest, changes};
use audit_log::adapters::log_file::{AuditLine, ChainLink, verify_chain};
use coordination::control_log::audit::{AuditEntry, ChainHash};
use domain::Timestamp;
use formatting::{number, visible};
use maud::{Html, html};

const PAGE_SIZE: usize = 100;

/// An entry with its place in the hash chain.
struct ChainedEntry {
    number: u64,
    entry: AuditEntry,
    hash: ChainHash,
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    // The control log retains only the latest entries; the nodes' audit files have all of them.
    let read = api.control.read(|log| {
        let (before, entries) = log.audit().after(0);
        let entries: Vec<_> = entries
            .map(|(number, entry, &hash)| ChainedEntry { number, entry: entry.clone(), hash })
            .collect();
        (before, entries, log.audit().count())
    });
    let (before, entries, count) = read.unwrap_or_default();

    // Spooled entries wait on this node for a quorum, and are not in the log yet.
    let retained = entries.len() as u64;
    let spooled = api.spooled_audit() as u64;
    let head = crate::widgets::audit::head(
        request.param("q"),
        count,
        retained,
        spooled,
        chain_error(&entries, before),
    );

    // A failed request has two entries, of which only the second is shown.
    let entries = changes::outcomes(entries, |chained| &chained.entry);
    PageContent::single_column("Audit", head, vec![entry_table(request, &entries, api.wall())])
}

/// Describes the first defect of the chain, which continues from the hash `before`.
fn chain_error(entries: &[ChainedEntry], before: ChainHash) -> Option<String> {
    let lines: Vec<AuditLine> = entries
        .iter()
        .map(|chained| AuditLine::new(chained.number, &chained.entry, &chained.hash))
        .collect();
    let previous_number = entries.first().map_or(0, |first| first.number.saturating_sub(1));
    let previous = ChainLink { number: previous_number, hash: before };
    verify_chain(&lines, previous).first().map(ToString::to_string)
}

/// Returns whether an entry contains all of the lower-case `words`.
fn matches_filter(entry: &AuditEntry, words: &str) -> bool {
    let AuditEntry { actor, action, detail, .. } = entry;
    let text = format!("{actor} {action} {detail} {}", changes::describe(entry)).to_lowercase();
    words.split_whitespace().all(|word| text.contains(word))
}

fn entry_table(request: &PageRequest, entries: &[ChainedEntry], now: Timestamp) -> Html {
    let words = request.param("q").to_lowercase();
    let matching: Vec<&ChainedEntry> =
        entries.iter().rev().filter(|chained| matches_filter(&chained.entry, &words)).collect();
    let from = request.param("from").parse().unwrap_or(0).min(matching.len());
    let shown = &matching[from..matching.len().min(from + PAGE_SIZE)];
    let page_url = |from: usize| format!("/audit?q={}&from={from}", url_encode(request.param("q")));
    let hint = html! {
        @if words.is_empty() { "No changes yet." } @else { a href="/audit" { "Clear filter" } }
    };

    html! {
        section.panel #entries aria-label="Entries" {
            @if shown.is_empty() {
                (empty_state("find", "", "No entries", &hint))
            } @else {
                div.scroll { table.audit {
                    thead { tr {
                        th scope="col" { "Time" } th scope="col" { "User" }
                        th scope="col" { "Action" }
                        th scope="col" { "Request" } th.r scope="col" { "Entry" }
                    } }
                    tbody #rows data-hold { @for chained in shown { (entry_row(chained, now)) } }
                } }
            }

            @if matching.len() > PAGE_SIZE {
                footer.foot {
                    span {
                        (from + 1) " to " (from + shown.len()) " of "
                        (number(matching.len() as u64))
                    }
                    span.acts {
                        @if from > 0 {
                            a href=(page_url(from.saturating_sub(PAGE_SIZE))) { "Newer" }
                        }
                        @if from + PAGE_SIZE < matching.len() {
                            a href=(page_url(from + PAGE_SIZE)) { "Older" }
                        }
                    }
                }
            }
        }
    }
}

fn entry_row(chained: &ChainedEntry, now: Timestamp) -> Html {
    let ChainedEntry { number, entry, .. } = chained;
    html! {
        tr id={ "entry-" (number) } {
            td.num { (time_tag(entry.at, now)) }
            th scope="row" { b { (visible(&entry.actor)) } }
            td { (visible(&changes::describe(entry))) }
            td.mono.soft {
                details { summary { (visible(&entry.action)) } (visible(&entry.detail)) }
            }
            td.r.soft { (number) }
        }
    }
}
