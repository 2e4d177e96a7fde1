//! The parsers page: the added and the built-in parsers, and the definition of each.

use super::widgets::{error_panel, url_encode};
use super::{Console, PageContent, PageRequest};
use coordination::control_log::PARSERS_DOCUMENT;
use formatting::{plural, visible};
use maud::{Html, html};
use parsers::{Parser, Parsers};
use pipeline::adapters::parsers::ParserStore;

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let store = match added_parsers(api).await {
        Ok(store) => store,
        Err(error) => {
            let panel = error_panel("parsers", Some(&error.to_string()));
            return PageContent::unavailable("Parsers", "whole", "Parsers", panel);
        }
    };
    match request.param("name") {
        "" => list(&store),
        name => definition(&store, name),
    }
}

/// Downloads the parsers that users have added, which the cluster shares in one file. There are
/// none without a cluster, or before that file exists.
async fn added_parsers(api: &Console) -> Result<ParserStore, admin::Error> {
    let Some(cluster) = api.findings().cluster() else { return Ok(ParserStore::default()) };
    let Some(document) = cluster.documents().await?.remove(PARSERS_DOCUMENT) else {
        return Ok(ParserStore::default());
    };
    ParserStore::from_json(&cluster.document(&document).await?)
        .map_err(|error| admin::Error::Unexpected(error.to_string()))
}

fn list(store: &ParserStore) -> PageContent {
    let defaults = Parsers::default();
    let mut built_in: Vec<&Parser> = defaults.built_in().collect();
    // An added parser replaces the built-in one of the same name.
    built_in.retain(|parser| !store.parsers.contains_key(parser.name()));
    built_in.sort_by_key(|parser| parser.name());

    let count = (store.parsers.len() + built_in.len()) as u64;
    let head = html! {
        div.head #head { div {
            h1 { (plural(count, "parser", "parsers")) }
            p.lede {
                "Zeek, Suricata, Windows and Linux logs need none. Add one with "
                code { "watchfire parsers add FILE" } "; it also applies to the "
                a href="/events?q=product%3Aunparsed" { "records that were not recognized" } "."
            }
        } }
    };

    let table = html! {
        section.panel #parsers aria-label="Parsers" {
            div.scroll { table.cards.labelled {
                thead { tr { th scope="col" { "Parser" } th scope="col" { "Description" } } }
                tbody {
                    @for name in store.parsers.keys() { (row(name, "Added to this cluster.")) }
                    @for parser in built_in { (row(parser.name(), parser.description())) }
                }
            } }
        }
    };
    PageContent::single_column("Parsers", head, vec![table])
}

fn row(name: &str, description: &str) -> Html {
    html! {
        tr {
            th scope="row" { a href={ "/parsers?name=" (url_encode(name)) } { (visible(name)) } }
            td { (description) }
        }
    }
}

fn definition(store: &ParserStore, name: &str) -> PageContent {
    let built_in = built_in::parsers().iter().find(|(known, _)| *known == name);
    let (origin, yaml) = match (store.parsers.get(name), built_in) {
        (Some(yaml), _) => ("Added to this cluster.", yaml.as_str()),
        (None, Some((_, yaml))) => ("Built in. Add a parser of this name to replace it.", *yaml),
        (None, None) => ("There is no parser of this name.", ""),
    };

    let head = html! {
        div.head #head { div {
            p.path { a href="/parsers" { "Parsers" } }
            h1 { (visible(name)) }
            p.lede { (origin) }
        } }
    };
    let text = html! {
        section.panel #definition aria-label="Definition" hidden[yaml.is_empty()] {
            pre.body.listing { @for line in yaml.lines() { (visible(line)) "\n" } }
        }
    };
    PageContent::single_column(&visible(name), head, vec![text])
}
