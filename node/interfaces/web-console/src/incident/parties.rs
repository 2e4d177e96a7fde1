//! The panel of the parties of an incident, each with its evidence.

use super::{Case, finding_url, panel};
use crate::widgets::events;
use domain::Party;
use domain::party::{PartyKind, by_role};
use formatting::{list, truncate, visible};
use maud::{Html, html};

const MAX_NAME_CHARS: usize = 80;

/// Returns the page of a party, or else the search for its events. No log has a credential's name.
fn party_url(party: &Party) -> Option<String> {
    Some(match party.kind {
        PartyKind::Host | PartyKind::Address => events::entity_url("host", &party.name),
        PartyKind::Account => events::entity_url("account", &party.name),
        PartyKind::Domain | PartyKind::Key => events::search_url(&search::quote(&party.name)),
        PartyKind::Credential => return None,
    })
}

pub(super) fn render(case: &Case<'_>) -> Option<Html> {
    let parties = &case.incident.summary.parties;
    let body = html! {
        dl.body.parties {
            @for (role, parties) in by_role(parties) {
                dt { (role.heading()) }
                @for party in parties { dd { (entry(case, party)) } }
            }
        }
    };
    (!parties.is_empty()).then(|| panel("parties", "Parties", "", &body))
}

fn entry(case: &Case<'_>, party: &Party) -> Html {
    let name = visible(&truncate(&party.name, MAX_NAME_CHARS));
    // The short form of the name says nothing new.
    let folded = party.name.to_lowercase();
    let aliases = party.aliases.iter().filter(|alias| !folded.contains(&*alias.to_lowercase()));
    let aliases: Vec<String> = aliases.map(|alias| visible(alias)).collect();

    html! {
        @if let Some(url) = party_url(party).filter(|_| case.can_search) {
            a.mono href=(url) { (name) }
        } @else {
            code { (name) }
        }
        span.soft {
            " " (party.kind.name())
            @if !aliases.is_empty() { ", also " (list(&aliases)) }
            @if let Some(id) = party.findings.first() {
                " · " a href=(finding_url(*id)) { "Evidence" }
            }
        }
    }
}
