//! The page of hosts and accounts: the riskiest ones, and the parts and history of one score.

use super::widgets::{error_panel, risk as view};
use super::{Console, PageContent, PageRequest};
use incident_service::RiskQuery;
use maud::{Html, html};

const MAX_RANKED: u16 = 50;

/// Renders the risk of the host or account that the request names, if any.
pub async fn details(api: &Console, request: &PageRequest) -> Option<Html> {
    let (name, is_account) = match (request.param("host"), request.param("account")) {
        ("", "") => return None,
        ("", name) => (name.into(), Some(true)),
        (name, _) => (name.into(), Some(false)),
    };

    let query = RiskQuery::Entity { name, is_account, has_history: true, at: minute(api) };
    match api.findings().risk(query).await {
        Ok(all) => all.first().map(view::details),
        Err(error) => Some(error_panel("risk", Some(&error.to_string()))),
    }
}

/// Returns the end of the current minute. Scores decay continuously, so with the exact time every
/// live update would redraw the page.
fn minute(api: &Console) -> domain::Timestamp {
    domain::Timestamp::from_micros((api.wall().secs() / 60 + 1) * 60_000_000)
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let ranked = api.findings().risk(RiskQuery::Top { limit: MAX_RANKED, at: minute(api) }).await;
    let mut panels: Vec<_> = details(api, request).await.into_iter().collect();
    panels.push(match ranked {
        Ok(all) => view::ranking(&all, api.findings().cluster().is_some()),
        Err(error) => error_panel("ranking", Some(&error.to_string())),
    });

    PageContent::single_column(
        "Hosts and accounts",
        html! { div.head.slim #head { div { h1 { "Hosts and accounts" } } } },
        panels,
    )
}
