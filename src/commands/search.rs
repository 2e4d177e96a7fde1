//! `watchfire search`: searches a cluster's archive, or log files.

pub mod files;
mod json;
mod layout;
pub mod output;
mod sorting;

use crate::backend::{check_access, default_cluster};
use crate::dates::DateArgs;
use crate::options::{IncompleteArgs, TimeUnit};
use crate::parser_files::ParserArgs;
use crate::prompt::{print, progress_bar};
use admin::ClusterClient;
use anyhow::{Result, ensure};
use clap::Args;
use output::{Format, Printer};
use search::{DEFAULT_EVENTS, MAX_EVENTS, Query, Search, SearchRequest};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

const AFTER_HELP: &str = "\
A filter has terms such as user:ann, EventID=4688, Image:*\\cmd.exe, src_ip:10.0.0.0/8, duration>60,
uri=~\"regex\" and \"any text\", joined by AND, OR and NOT.
`host` is the machine that logged the event, and in a filter also its source or destination.
Commands follow, each after a bar: table, sort, head, dedup, stats, where, count, top, rare and
timeline.

Examples:
  watchfire search 'host:10.20.32.16 AND NOT dst_port:(53 OR 123) | count by dst_ip' --since 24h
  watchfire search 'user:ann status:failure' /var/log/auth.log
  watchfire search 'EventID=4688 | sort time | table time, Computer, CommandLine' Security.evtx
  watchfire search '* | stats sum(orig_bytes) as sent by src_ip | sort -sent | head 5' conn.log
  watchfire search 'domain:*.example.net' --output csv > events.csv
  watchfire search 'dst_port:4444' --as-rule 'Connection to port 4444' > rule.yml";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// A filter and optional commands
    query: String,
    /// Logs to search, as for `detect` [default: the cluster's archive]
    #[arg(value_name = "LOG")]
    logs: Vec<PathBuf>,
    #[command(flatten)]
    range: RangeArgs,
    /// Only the events of this site
    #[arg(long, conflicts_with = "logs")]
    site: Option<String>,
    /// Number of events to print [default: that of `head`; otherwise 100 on a terminal, and all in
    /// a pipe or a file]
    #[arg(long, value_name = "N")]
    limit: Option<usize>,
    /// Print all matching events; without --oldest-first, those of files come in file order
    #[arg(long, conflicts_with = "limit")]
    all: bool,
    /// Start with the oldest event instead of the newest
    #[arg(long)]
    oldest_first: bool,
    /// Output format [default: summary on a terminal, otherwise text]
    #[arg(long, value_enum, value_name = "FORMAT")]
    output: Option<Format>,
    /// List all fields of each event in JSON output
    #[arg(long)]
    all_fields: bool,
    /// Print the filter as a Sigma rule with this title, instead of searching
    #[arg(long, value_name = "TITLE")]
    as_rule: Option<String>,
    /// Operator configuration with node addresses and a certificate [default: ./watchfire-cluster]
    #[arg(long, value_name = "FILE", conflicts_with = "logs")]
    cluster: Option<PathBuf>,
    #[command(flatten)]
    dates: DateArgs,
    #[command(flatten)]
    parsers: ParserArgs,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

/// The events that a search or a backtest reads.
#[derive(Args)]
pub struct RangeArgs {
    /// Earliest event time, or an age such as 24h or 7d [default: unbounded]
    #[arg(long, value_name = "TIME")]
    pub since: Option<String>,
    /// Event time before which to stop, or an age [default: unbounded]
    #[arg(long, value_name = "TIME")]
    pub until: Option<String>,
    /// Time after which the cluster returns what it has found so far
    #[arg(long, value_name = "DURATION")]
    #[arg(default_value = format!("{DEFAULT_TIMEOUT_SECS}s"))]
    #[arg(value_parser = TimeUnit::SECONDS.whole::<u64>(1..=3_600))]
    pub timeout: u64,
}

pub const DEFAULT_TIMEOUT_SECS: u64 = 300;

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    // A pipe gets all original records instead of a page of summaries: scripts rely on them.
    let is_terminal = platform::process::stdout().is_terminal();
    let format =
        arguments.output.unwrap_or(if is_terminal { Format::Summary } else { Format::Text });

    let limit = arguments.limit.or(Query::parse(&arguments.query)?.head());
    let wanted = match limit {
        _ if arguments.all => usize::MAX,
        Some(limit) => limit,
        None if is_terminal => DEFAULT_EVENTS,
        None => usize::MAX,
    };
    let request = build_request(arguments, wanted);

    let search = Search::new(&request, host::clock::wall())?;
    if let Some(title) = &arguments.as_rule {
        print(&search.query.to_rule(title, "medium")?)?;
        return Ok(ExitCode::SUCCESS);
    }

    let mut printer = Printer::new(format);
    if arguments.logs.is_empty() {
        let config = arguments.cluster.as_deref().unwrap_or(Path::new(default_cluster()));
        check_access(config)?;
        let has_cluster = arguments.cluster.is_some() || config.exists();
        ensure!(has_cluster, "there is no ./watchfire-cluster: name log files, or use --cluster");
        let cluster = ClusterClient::open(config)?;
        crate::block_on(search_cluster(&cluster, request, wanted, &mut printer))?;
    } else {
        let lists_all = wanted == usize::MAX;
        ensure!(
            lists_all || wanted <= MAX_EVENTS,
            "for more than {MAX_EVENTS} events of files, use --all"
        );
        files::search(arguments, &search, lists_all, &mut printer)?;
    }
    let is_complete = printer.finish(&search.query, wanted, arguments.range.since.is_some())?;
    Ok(arguments.incomplete.exit_code(is_complete))
}

fn build_request(arguments: &Arguments, wanted: usize) -> SearchRequest {
    SearchRequest {
        query: arguments.query.clone(),
        since: arguments.dates.bound(arguments.range.since.as_deref()),
        until: arguments.dates.bound(arguments.range.until.as_deref()),
        site: arguments.site.clone(),
        limit: Some(wanted.min(MAX_EVENTS)),
        oldest_first: arguments.oldest_first,
        timeout_secs: Some(arguments.range.timeout),
        all_fields: arguments.all_fields,
        ..SearchRequest::default()
    }
}

/// Shows a spinner while `work` runs.
pub async fn with_spinner<T>(work: impl Future<Output = T>) -> T {
    let spinner = progress_bar(None, "{spinner} searching the archive ({elapsed})");
    spinner.enable_steady_tick(Duration::from_millis(200));
    let result = work.await;
    spinner.finish_and_clear();
    result
}

/// Fetches and prints pages until there are no more, or `wanted` events have been printed.
async fn search_cluster(
    cluster: &ClusterClient,
    mut request: SearchRequest,
    mut wanted: usize,
    printer: &mut Printer,
) -> Result<()> {
    loop {
        let page = with_spinner(cluster.search(&request)).await?;
        wanted -= page.events.len();
        request.after = page.next.clone();
        request.limit = Some(wanted.min(MAX_EVENTS));
        printer.page(page)?;
        if request.after.is_none() || wanted == 0 {
            return Ok(());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::FromArgMatches as _;

    #[test]
    fn timeout_option_reaches_the_request() {
        let command = Arguments::augment_args(clap::Command::new("search"));
        let matches = command.try_get_matches_from(["search", "*", "--timeout", "4"]).unwrap();
        let arguments = Arguments::from_arg_matches(&matches).unwrap();

        assert_eq!(build_request(&arguments, 1).timeout_secs, Some(4));
    }
}
