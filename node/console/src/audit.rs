//! The audit page: recent changes, and the integrity of their hash chain.

use super::widgets::{empty_state, time_tag, url_encode};
use super::{Console, PageContent, PageRequest, changes};
use admin::adapters::audit::{AuditLine, verify_chain};
use coordination::control_log::audit::{AuditEntry, ChainHash};
use maud::html;
use text::{number, visible};

const PAGE_SIZE: usize = 100;

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let now = api.wall();
    // The control log retains only the latest entries; the nodes' audit files have all of them.
    let read = api.control.read(|log| {
        let (before, entries) = log.audit().after(0);
        let all: Vec<(u64, AuditEntry, ChainHash)> =
            entries.map(|(number, entry, link)| (number, entry.clone(), *link)).collect();
        (before, all, log.audit().count())
    });
    let (before, all, count) = read.unwrap_or_default();
    let lines: Vec<AuditLine> =
        all.iter().map(|(n, entry, link)| AuditLine::new(*n, entry, link)).collect();
    let first = all.first().map_or(0, |(number, ..)| number.saturating_sub(1));
    let broken = verify_chain(&lines, (first, before));
    let (retained, all) = (all.len() as u64, changes::outcomes(all, |(_, entry, _)| entry));
    let words = request.param("q").to_lowercase();
    let matches_filter = |entry: &AuditEntry| {
        let AuditEntry { actor, action, detail, .. } = entry;
        let text = format!("{actor} {action} {detail} {}", changes::describe(entry)).to_lowercase();
        words.split_whitespace().all(|word| text.contains(word))
    };
    let matching: Vec<&(u64, AuditEntry, ChainHash)> =
        all.iter().rev().filter(|(_, entry, _)| matches_filter(entry)).collect();
    let from = request.param("from").parse().unwrap_or(0).min(matching.len());
    let shown = &matching[from..matching.len().min(from + PAGE_SIZE)];
    let page_url = |from: usize| format!("/audit?q={}&from={from}", url_encode(request.param("q")));
    let table = html! {
        section.panel #entries aria-label="Entries" {
            @if shown.is_empty() { (empty_state("find", "", "No entries", &html! {
                @if words.is_empty() { "No changes yet." } @else {
                    a href="/audit" { "Clear filter" } } })) } @else {
                div.scroll { table.audit { thead { tr {
                    th scope="col" { "Time" } th scope="col" { "User" } th scope="col" { "Action" }
                    th scope="col" { "Request" } th.r scope="col" { "Entry" }
                } }
                tbody #rows data-hold { @for (number, entry, _) in shown {
                    tr id={ "entry-" (number) } {
                    td.num { (time_tag(entry.at, now)) }
                    th scope="row" { b { (visible(&entry.actor)) } }
                    td { (visible(&changes::describe(entry))) }
                    td.mono.soft { details { summary { (visible(&entry.action)) }
                        (visible(&entry.detail)) } }
                    td.r.soft { (number) }
                } } } } }
            }
            @if matching.len() > PAGE_SIZE { footer.foot {
                span {
                    (from + 1) " to " (from + shown.len()) " of " (number(matching.len() as u64))
                }
                span.acts {
                    @if from > 0 { a href=(page_url(from.saturating_sub(PAGE_SIZE))) { "Newer" } }
                    @if from + PAGE_SIZE < matching.len() {
                        a href=(page_url(from + PAGE_SIZE)) { "Older" }
                    }
                }
            } }
        }
    };
    let broken = broken.first().map(ToString::to_string);
    let head = ::widgets::audit::head(
        request.param("q"),
        (count, retained, api.spooled_audit() as u64),
        broken,
    );
    PageContent::single_column("Audit", head, vec![table])
}
