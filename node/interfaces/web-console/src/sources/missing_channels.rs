//! The panel of the important Windows channels that a host does not send.

use crate::PageRequest;
use admin::IMPORTANT_CHANNELS;
use formatting::{list, number, visible};
use maud::{Html, html};
use node_health::source_monitor::SourceList;

const MAX_ROWS: usize = 50;

/// Renders the hosts that match the filter `q`, those that lack the most channels first. Returns
/// `None` if there are none.
pub fn panel(request: &PageRequest, all: &SourceList) -> Option<Html> {
    let wanted = request.param("q").trim().to_lowercase();
    let mut hosts: Vec<_> =
        all.missing_channels.iter().filter(|(host, _)| host.contains(&wanted)).collect();
    if hosts.is_empty() {
        return None;
    }
    hosts.sort_by_key(|(_, missing)| std::cmp::Reverse(missing.len()));
    let is_missing = |name: &str| hosts.iter().any(|(_, all)| all.iter().any(|own| own == name));

    Some(html! {
        section.panel #missing-channels aria-labelledby="missing-channels-title" {
            header {
                h2 #missing-channels-title { "Missing Windows channels" }
                span.more { "not received in the last seven days" }
            }
            div.scroll { table.cards.sources {
                thead { tr { th scope="col" { "Host" } th scope="col" { "Does not send" } } }
                tbody {
                    @for (host, missing) in hosts.iter().take(MAX_ROWS) {
                        tr { td { (visible(host)) } td { (list(missing)) } }
                    }
                }
            } }
            p.foot { span {
                @for channel in IMPORTANT_CHANNELS.iter().filter(|own| is_missing(own.name)) {
                    (channel.name) " shows " (channel.shows) ". "
                }
                "A host that is new may need a day to write to each. The manual's guide to "
                "Windows says how to enable and forward them."
                @if hosts.len() > MAX_ROWS {
                    " Filter by name to see " (number((hosts.len() - MAX_ROWS) as u64)) " more."
                }
            } }
        }
    })
}
