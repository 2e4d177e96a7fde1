//! Generates the reference page of the metrics.

use crate::support::http::metrics;
use crate::support::ports::reserve_ports;
use crate::support::queries::key;
use crate::support::scenarios::reference::{cell, check_page};
use crate::support::up::TestCluster;
use crate::support::wait::until;
use std::collections::BTreeMap;
use std::fmt::Write as _;

#[test]
fn metrics_page_is_current() {
    let temp = tempfile::tempdir().unwrap();
    let port = reserve_ports();
    let _up = TestCluster::start(temp.path(), port, &[]);
    let auth = key(temp.path(), "viewer");
    // These appear only once the service that reports them has started.
    let late = ["certificate_expiry", "silence_seconds", "events_total", "runs_unfinished"];
    let scraped = until("the nodes report all metrics", || {
        let scraped: String = (port..port + 3).map(|node| metrics(node, &auth)).collect();
        late.iter().all(|name| scraped.contains(name)).then_some(scraped)
    });
    let comments = |prefix: &str| -> BTreeMap<&str, &str> {
        scraped.lines().filter_map(|line| line.strip_prefix(prefix)?.split_once(' ')).collect()
    };
    let types = comments("# TYPE ");
    let mut page = "# Metrics\n\nEvery node serves these Prometheus metrics at `/metrics` of its \
                    [HTTP API](../guides/api.md). The shipped alerts have\n\
                    [runbooks](../operations/runbooks.md).\n\n\
                    | Name | Type | Description |\n|---|---|---|\n"
        .to_owned();
    for (name, help) in comments("# HELP ") {
        writeln!(page, "| `{name}` | {} | {} |", types[name], cell(help)).unwrap();
    }
    check_page("metrics", &page);
}
