//! The actors page: problems first, then one supervision tree for all nodes, and the selected
//! actor's details.
//!
//! A node is a tree of actors, which the page calls *components*. Each handles the messages in its
//! mailbox, and its supervisor restarts it after a failure. In each row of the tree, a *strip* has
//! one bar per node.

mod inspect;

pub use admin::changes::display_path;

use super::widgets::{coarse_duration, error_panel, freshness, health_views, icon, url_encode};
use super::{Console, PageContent, PageRequest};
use actor_admin::message::{ActorView, NodeActors};
use flow_control::tree::LifecycleStatus;
use formatting::{list, number, plural, visible};
use inspect::{inspect, unavailable};
use maud::{Html, html};
use std::collections::BTreeMap;
use std::time::Duration;

/// The mailbox depth at which an actor counts as busy. It is far above the normal depth: a
/// detection shard admits only eight batches at a time.
const BUSY_MAILBOX_DEPTH: u64 = 500;

/// The number of failures within a minute that counts as a restart storm.
const RESTART_STORM_FAILURES: usize = 3;

/// The time for which a failure is shown as a problem.
const FAILURE_DISPLAY_MS: u64 = 10 * 60_000;

/// The rank of a problem that is over, and no longer needs attention.
const RECOVERED_RANK: u8 = 5;

const MAX_PROBLEMS: usize = 50;

const MAX_BUSIEST: usize = 100;

/// The width in pixels of the strip of all nodes, and the maximum width per node.
const STRIP_WIDTH: f64 = 274.0;
const MAX_NODE_WIDTH: f64 = 24.0;

/// An actor together with the name of its node.
#[derive(Clone, Copy, Debug)]
pub struct NodeActor<'a> {
    pub node: &'a str,
    pub actor: &'a ActorView,
}

impl<'a> NodeActor<'a> {
    pub fn all(node: &'a NodeActors) -> impl Iterator<Item = Self> {
        node.actors.iter().flatten().map(|actor| Self { node: &node.node, actor })
    }

    /// Returns the key that identifies the actor in URLs.
    pub fn key(&self) -> String {
        format!("{}/{}", self.node, self.actor.path)
    }

    pub fn url(&self) -> String {
        format!("/actors?on={}", url_encode(&self.key()))
    }
}

/// Returns an actor's role: its path without indexes, such as `node/detection/shard` for
/// `node/detection/shard[3]`. All actors of one role share a row of the tree.
pub fn role(path: &str) -> String {
    let steps = path.split('/').map(|step| step.split('[').next().unwrap_or_default());
    steps.collect::<Vec<_>>().join("/")
}

#[derive(Clone, Debug)]
pub struct ActorProblem {
    /// Lower is more severe.
    rank: u8,
    /// The icon name, followed by its CSS class.
    pub icon: &'static str,
    pub class: &'static str,
    /// A short label, followed by a description.
    pub label: &'static str,
    pub text: String,
}

impl ActorProblem {
    const fn needs_attention(&self) -> bool {
        self.rank < RECOVERED_RANK
    }
}

/// Returns the most severe problem among `actors` that needs attention.
fn worst_problem<'a>(actors: &[NodeActor<'a>]) -> Option<(NodeActor<'a>, ActorProblem)> {
    actors
        .iter()
        .filter_map(|entry| Some((*entry, diagnose(entry.actor)?)))
        .filter(|(_, problem)| problem.needs_attention())
        .min_by_key(|(_, problem)| problem.rank)
}

/// Returns the actor's most severe problem, if any.
pub fn diagnose(actor: &ActorView) -> Option<ActorProblem> {
    let report =
        |rank, icon, class, label, text| Some(ActorProblem { rank, icon, class, label, text });
    let recent = actor.failures.iter().filter(|failure| failure.ms_ago < 60_000).count();
    let last = actor.failures.first().filter(|failure| failure.ms_ago < FAILURE_DISPLAY_MS);
    let last_reason = || last.map_or_else(String::new, |last| visible(&last.reason));
    let queued = || {
        plural(
            actor.mailbox.map_or(0, |mailbox| mailbox.depth),
            "message queued",
            "messages queued",
        )
    };

    match (&actor.status, actor.mailbox) {
        (LifecycleStatus::Down, _) => report(0, "bad", "bad", "Down", last_reason()),
        (LifecycleStatus::Stopped, _) => report(1, "clock", "warn", "Stopped", "By a user".into()),
        (LifecycleStatus::Suspended, _) => {
            report(1, "clock", "warn", "Suspended", format!("By a user; {}", queued()))
        }
        (_, Some(stats)) if stats.depth > 0 && stats.handled > 0 && stats.per_second == 0.0 => {
            report(1, "bad", "bad", "Stuck", format!("{}, none handled for 5 s", queued()))
        }
        (LifecycleStatus::Restarting, _) => report(2, "loop", "warn", "Restarting", last_reason()),
        _ if recent >= RESTART_STORM_FAILURES => {
            let text = format!("{recent} restarts in the last minute; {}", last_reason());
            report(3, "warn", "warn", "Restart storm", text)
        }
        (_, Some(stats)) if stats.depth >= BUSY_MAILBOX_DEPTH => {
            let text = format!("{}, {:.0} handled per second", queued(), stats.per_second);
            report(4, "up", "warn", "Busy", text)
        }
        _ => {
            let last = last?;
            // Rounding down to ten seconds keeps the text from changing with every live update.
            let ago = coarse_duration(Duration::from_millis(last.ms_ago / 10_000 * 10_000));
            let text = format!("{ago} ago: {}", last_reason());
            report(RECOVERED_RANK, "loop", "soft", "Restarted", text)
        }
    }
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    render(request, &api.actors().await, api.now())
}

fn render(request: &PageRequest, cached: &CachedActors, now: Duration) -> PageContent {
    let Some(nodes) = &cached.value else {
        let panel = error_panel("tree", cached.error.as_deref());
        return PageContent::unavailable("System health", "actors", "System health", panel);
    };

    // Keep the nodes of a region adjacent.
    let mut nodes: Vec<&NodeActors> = nodes.iter().collect();
    nodes.sort_by(|a, b| (&a.region, &a.node).cmp(&(&b.region, &b.node)));
    let nodes = &nodes[..];
    let all: Vec<NodeActor<'_>> = nodes.iter().flat_map(|node| NodeActor::all(node)).collect();
    let mut problems: Vec<(NodeActor<'_>, ActorProblem)> =
        all.iter().filter_map(|entry| Some((*entry, diagnose(entry.actor)?))).collect();
    problems.sort_by_key(|(entry, problem)| (problem.rank, entry.node, &entry.actor.path));

    // `on` selects an actor as `NODE/PATH`.
    let requested = request.param("on").split_once('/');
    let selected =
        all.iter().find(|entry| requested == Some((entry.node, &entry.actor.path))).copied();
    let missing = requested.filter(|_| selected.is_none());
    // By default, show the worst problem, or else the actor that has handled most.
    let selected = selected
        .or_else(|| problems.first().map(|(entry, _)| *entry))
        .or_else(|| {
            all.iter()
                .max_by_key(|entry| entry.actor.mailbox.map(|mailbox| mailbox.handled))
                .copied()
        })
        .filter(|_| missing.is_none());

    let fresh = freshness(cached, now);
    let details = match missing {
        Some((node, path)) => Some(unavailable(node, path)),
        None => selected.map(|entry| inspect(request, entry, &all, &fresh)),
    };
    let table = match request.param("view") {
        "top" => busiest_table(request, &all, &fresh),
        _ => tree(request, nodes, &all, &fresh),
    };

    PageContent {
        title: "System health".into(),
        class: "actors",
        head: head(nodes, all.len(), &problems),
        left: vec![problem_list(nodes, &problems, selected, &fresh), table],
        right: details.into_iter().collect(),
    }
}

type CachedActors = super::cluster_cache::Cached<Vec<NodeActors>>;

fn head(nodes: &[&NodeActors], total: usize, problems: &[(NodeActor<'_>, ActorProblem)]) -> Html {
    let bad = problems.iter().filter(|(_, problem)| problem.needs_attention()).count() as u64;
    let count = plural(total as u64, "component", "components");
    let unreachable = nodes.iter().filter(|node| node.actors.is_err());
    let unreachable: Vec<String> = unreachable.map(|node| node.node.clone()).collect();

    let headline = match bad {
        _ if !unreachable.is_empty() => format!("{} cannot be reached", list(&unreachable)),
        0 => format!("All {count} healthy"),
        1 => format!("1 of {count} needs attention"),
        bad => format!("{} of {count} need attention", number(bad)),
    };

    html! {
        div.head #head {
            div {
                h1 { (headline) }
                p.lede {
                    (plural(nodes.len() as u64, "node runs", "nodes run"))
                    " the same components, shown here as a tree with one column per node."
                }
            }
            (health_views("/actors"))
        }
    }
}

fn problem_list(
    nodes: &[&NodeActors],
    problems: &[(NodeActor<'_>, ActorProblem)],
    selected: Option<NodeActor<'_>>,
    fresh: &Html,
) -> Html {
    html! {
        section.panel #lints aria-labelledby="lints-title" {
            header {
                h2 #lints-title { "Problems" }
                span.more { "most severe first" } (fresh)
            }
            @if problems.is_empty() && nodes.iter().all(|node| node.actors.is_ok()) {
                p.none {
                    "No problems with components: none is stuck, restarting or busy. The "
                    a href="/" { "Overview" } " lists other system problems."
                }
            }
            @let listed = problems.iter().take(MAX_PROBLEMS);
            ol.lints #problems data-hold {
                @for node in nodes {
                    @if let Err(reason) = &node.actors {
                        li id={ "lint-" (node.node) } tabindex="-1" data-row {
                            (icon("bad", "bad")) b { "Unreachable" }
                            a href="/cluster" { (node.node) }
                            span { (visible(reason)) }
                        }
                    }
                }

                @for (entry, problem) in listed {
                    @let is_selected =
                        selected.is_some_and(|selected| selected.key() == entry.key());
                    li id={ "lint-" (entry.key()) } tabindex="-1" data-row
                        aria-current=[is_selected.then_some("true")]
                    {
                        (icon(problem.icon, problem.class)) b { (problem.label) }
                        a href=(entry.url()) {
                            (entry.node) " / " (display_path(&entry.actor.path))
                        }
                        span { (problem.text) }
                    }
                }
            }
        }
    }
}

/// Returns whether every word of the filter occurs in the node name or the path.
fn matches_filter(request: &PageRequest, node: &str, path: &str) -> bool {
    let words = request.param("q").to_lowercase();
    words.split_whitespace().all(|word| node.contains(word) || path.to_lowercase().contains(word))
}

fn tree_toolbar(request: &PageRequest, fresh: &Html) -> Html {
    let views = [("", "/actors", "All nodes"), ("top", "/actors?view=top", "Busiest")];
    html! {
        header {
            h2 #tree-title { "Supervision tree" }
            form.find-actor role="search" action="/actors" {
                @if request.param("view") == "top" { input type="hidden" name="view" value="top"; }
                input.ask type="search" name="q" data-filter value=(request.param("q"))
                    placeholder="Filter: eu-1 detectors" aria-label="Filter components";
            }
            nav.chips aria-label="View" {
                @for (view, url, name) in views {
                    @let current = (request.param("view") == view).then_some("true");
                    a.chip aria-current=[current] href=(url) { (name) }
                }
            }
            (fresh)
        }
    }
}

/// Renders the supervision tree, with one row for all actors that share a role.
fn tree(request: &PageRequest, nodes: &[&NodeActors], all: &[NodeActor<'_>], fresh: &Html) -> Html {
    let mut roles: Vec<(String, Vec<NodeActor<'_>>)> = Vec::new();
    let mut places: BTreeMap<String, usize> = BTreeMap::new();
    for entry in all.iter().filter(|entry| matches_filter(request, entry.node, &entry.actor.path)) {
        let role = role(&entry.actor.path);
        let place = *places.entry(role.clone()).or_insert(roles.len());
        match roles.get_mut(place) {
            Some((_, actors)) => actors.push(*entry),
            None => roles.push((role, vec![*entry])),
        }
    }
    let filter = request.param("q");

    html! {
        section.panel #tree aria-labelledby="tree-title" {
            (tree_toolbar(request, fresh))
            div.scroll { table.tree {
                thead { tr {
                    th scope="col" { "Component" } th.r scope="col" { "Count" }
                    th scope="col" { (regions(nodes)) }
                    th.r scope="col" { "Queued" } th.r scope="col" { "Msgs/s" }
                    th.r scope="col" { "ms/msg" } th.r scope="col" { "Restarts" }
                } }
                tbody { @for (role, actors) in &roles { (row(role, actors, nodes, filter)) } }
            } }
            div.foot { ul.key {
                li { i.v {} "bar height: queued messages" } li { i.w {} "actor unhealthy" }
                li { i.n {} "node unreachable" }
            } }
        }
    }
}

/// Returns the width of one node's column, including its gap.
fn node_width(nodes: &[&NodeActors]) -> f64 {
    (STRIP_WIDTH / nodes.len().max(1) as f64).min(MAX_NODE_WIDTH)
}

/// Renders the heading of the strip of nodes: each region's name above its nodes' columns.
fn regions(nodes: &[&NodeActors]) -> Html {
    let column_width = node_width(nodes);
    let mut places = Vec::new();
    let mut left = 0.0;
    for region in nodes.chunk_by(|a, b| a.region == b.region) {
        let width = region.len() as f64 * column_width;
        places.push((left, width - 3.0, &region[0].region));
        left += width;
    }

    html! {
        span.sr { "By node" }
        svg.by-region width=(STRIP_WIDTH) height="18" aria-hidden="true" {
            @for (from, width, name) in places {
                text x=(format!("{from:.1}")) y="11" { (name) }
                rect x=(format!("{from:.1}")) y="15" width=(format!("{width:.1}")) height="2" {}
            }
        }
    }
}

/// Renders the totals of all actors of one role. The name links to the one with the worst problem.
fn row(role: &str, actors: &[NodeActor<'_>], nodes: &[&NodeActors], filter: &str) -> Html {
    // The CSS classes `l1` to `l6` indent the row.
    let depth = role.matches('/').count().min(5) + 1;
    let mailboxes = || actors.iter().filter_map(|entry| entry.actor.mailbox);
    let waiting: u64 = mailboxes().map(|mailbox| mailbox.depth).sum();
    let rate: f64 = mailboxes().map(|mailbox| mailbox.per_second).sum();
    let handling_ms = mailboxes().map(|mailbox| mailbox.handling_ms).fold(0.0, f64::max);
    let restarts: u64 = actors.iter().map(|entry| entry.actor.restarts).sum();

    let worst = worst_problem(actors);
    let name = role.rsplit('/').next().unwrap_or_default();
    let link = worst.as_ref().map(|(entry, _)| entry).or(actors.first()).map(|entry| {
        if filter.is_empty() {
            entry.url()
        } else {
            format!("{}&q={}", entry.url(), url_encode(filter))
        }
    });

    html! {
        tr id={ "role-" (role) } tabindex="-1" data-row class={ "l" (depth) } {
            th scope="row" { span.node {
                a.name href=[link] { (visible(name)) }
                @if let Some((entry, problem)) = &worst {
                    span class={ "tagline " (problem.class) } {
                        (icon(problem.icon, "")) (entry.node)
                    }
                }
            } }
            td.r { (number(actors.len() as u64)) }
            td { (strip(actors, nodes)) }
            @if mailboxes().next().is_some() {
                td.r { @if waiting > 0 { (number(waiting)) } @else { span.zero { "0" } } }
                td.r { @if rate >= 0.1 { (format!("{rate:.1}")) } @else { span.zero { "0" } } }
                td.r { @if handling_ms > 0.0 { (format!("{handling_ms:.1}")) } }
            } @else {
                td {} td {} td {}
            }
            td.r { @if restarts > 0 { (number(restarts)) } @else { span.zero { "0" } } }
        }
    }
}

/// The bar of one node in a row of the tree.
struct QueueBar {
    class: &'static str,
    height: f64,
}

impl QueueBar {
    /// Shows the queued messages on a logarithmic scale: 2 pixels per doubling, from 1 to 16. A
    /// problem fills at least half the height. `v` is the CSS class of an ordinary value.
    fn new(actors: &[NodeActor<'_>]) -> Self {
        let queued: u64 = actors.iter().filter_map(|entry| Some(entry.actor.mailbox?.depth)).sum();
        let height = (1.0 + 2.0 * (queued as f64 + 1.0).log2()).min(16.0);

        match worst_problem(actors) {
            Some((_, problem)) => Self { class: problem.class, height: height.max(8.0) },
            None => Self { class: "v", height },
        }
    }
}

/// Renders one bar per node, whose height shows the mailbox depth.
fn strip(actors: &[NodeActor<'_>], nodes: &[&NodeActors]) -> Html {
    let column_width = node_width(nodes);
    // The actors of one node are contiguous.
    let by_node = actors.chunk_by(|a, b| a.node == b.node);
    let by_node: BTreeMap<&str, &[NodeActor<'_>]> = by_node.map(|own| (own[0].node, own)).collect();

    html! {
        svg.strip viewBox=(format!("0 0 {STRIP_WIDTH} 18")) width=(STRIP_WIDTH) height="18"
            aria-hidden="true"
        {
            @for (index, node) in nodes.iter().enumerate() {
                @let x = format!("{:.1}", index as f64 * column_width);
                @let width = format!("{:.1}", (column_width - 2.0).max(1.0));
                @if node.actors.is_err() {
                    rect.off x=(x) y="1" width=(width) height="16" {}
                } @else if let Some(own) = by_node.get(&*node.node) {
                    @let QueueBar { class, height } = QueueBar::new(own);
                    rect.t x=(x) y="1" width=(width) height="16" {}
                    rect class=(class) x=(x) y=(format!("{:.1}", 17.0 - height)) width=(width)
                        height=(format!("{height:.1}"))
                    {
                        title { (node.node) }
                    }
                }
            }
        }
    }
}

/// Renders the actors with the deepest mailboxes.
fn busiest_table(request: &PageRequest, all: &[NodeActor<'_>], fresh: &Html) -> Html {
    let mut busiest: Vec<&NodeActor<'_>> = all
        .iter()
        .filter(|entry| {
            entry.actor.mailbox.is_some() && matches_filter(request, entry.node, &entry.actor.path)
        })
        .collect();
    // Ties are broken by the milliseconds per second that an actor spends on messages.
    let rank = |entry: &&NodeActor<'_>| {
        let mailbox = entry.actor.mailbox.unwrap_or_default();
        (mailbox.depth, (mailbox.per_second * mailbox.handling_ms) as u64)
    };
    busiest.sort_by_key(|entry| std::cmp::Reverse(rank(entry)));

    html! {
        section.panel #tree aria-labelledby="tree-title" {
            (tree_toolbar(request, fresh))

            div.scroll { table.rank {
                thead { tr {
                    th scope="col" { "Component" } th scope="col" { "Node" }
                    th.r scope="col" { "Queued" } th.r scope="col" { "Msgs/s" }
                    th.r scope="col" { "ms/msg" } th.r scope="col" { "Restarts" }
                } }
                tbody #busiest data-hold {
                    @for entry in busiest.into_iter().take(MAX_BUSIEST) {
                        @let mailbox = entry.actor.mailbox.unwrap_or_default();
                        tr id={ "top-" (entry.key()) } tabindex="-1" data-row {
                            th scope="row" {
                                a.name href=(entry.url()) { (display_path(&entry.actor.path)) }
                            }
                            td { (entry.node) } td.r { (number(mailbox.depth)) }
                            td.r { (format!("{:.1}", mailbox.per_second)) }
                            td.r { (format!("{:.2}", mailbox.handling_ms)) }
                            td.r { (number(entry.actor.restarts)) }
                        }
                    }
                }
            } }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use actor_admin::message::{FailureView, MailboxStats};
    use coordination::roles::Role;

    #[test]
    fn diagnose_detects_each_problem_kind() {
        let healthy = ActorView {
            path: "node/detection/shard[1]/detectors/bayes".into(),
            status: LifecycleStatus::Up,
            restarts: 0,
            failures: Vec::new(),
            mailbox: Some(MailboxStats { handled: 9, per_second: 1.0, ..MailboxStats::default() }),
            state: None,
            state_age_ms: 0,
        };
        let label = |actor: &ActorView| diagnose(actor).map(|problem| problem.label);
        assert_eq!(role(&healthy.path), "node/detection/shard/detectors/bayes");
        assert_eq!(label(&healthy), None);
        let mailbox = Some(MailboxStats { depth: 3, handled: 9, ..MailboxStats::default() });
        assert_eq!(label(&ActorView { mailbox, ..healthy.clone() }), Some("Stuck"));
        assert_eq!(
            label(&ActorView { status: LifecycleStatus::Down, ..healthy.clone() }),
            Some("Down")
        );
        let mailbox = Some(MailboxStats { depth: 3, handled: 9, ..MailboxStats::default() });
        let suspended =
            ActorView { status: LifecycleStatus::Suspended, mailbox, ..healthy.clone() };
        assert_eq!(label(&suspended), Some("Suspended"));
        let failures = vec![FailureView { ms_ago: 5, reason: "NaN".into() }; 3];
        assert_eq!(label(&ActorView { failures, ..healthy }), Some("Restart storm"));
    }

    /// Returns this thread's CPU time. Wall time would be skewed by concurrent tests.
    fn thread_cpu_time() -> Duration {
        let schedstat = std::fs::read_to_string("/proc/thread-self/schedstat").unwrap();
        Duration::from_nanos(schedstat.split(' ').next().unwrap().parse().unwrap())
    }

    /// Renders the page for `nodes` nodes with 500 actors each. Returns it with the CPU time taken.
    fn render_cluster(nodes: usize, selected: &str) -> (PageContent, Duration) {
        let actor = |n: usize| ActorView {
            path: format!("node/detection/shard[{}]/detectors/{}", n / 5, ["a", "b", "c"][n % 3]),
            status: if n % 100 == 7 { LifecycleStatus::Down } else { LifecycleStatus::Up },
            restarts: n as u64,
            failures: Vec::new(),
            mailbox: Some(MailboxStats { depth: n as u64, handled: 9, ..MailboxStats::default() }),
            state: Some(r#"{"alive":true}"#.into()),
            state_age_ms: 0,
        };
        let node = |n: usize| NodeActors {
            node: format!("eu-{n}"),
            region: format!("r{}", n / 50),
            actors: Ok((0..500).map(actor).collect()),
        };
        let nodes: Vec<NodeActors> = (0..nodes).map(node).collect();
        let query = [("on".into(), selected.into())].into();
        let request = PageRequest {
            page: "/actors",
            section: "/actors",
            id: String::new(),
            query,
            role: Role::Viewer,
            user: None,
            cookie: None,
            host: None,
        };
        let cached = CachedActors { value: Some(nodes.into()), ..CachedActors::default() };
        let start = thread_cpu_time();
        (render(&request, &cached, Duration::ZERO), thread_cpu_time() - start)
    }

    #[test]
    fn panel_of_an_actor_is_replaced_when_its_node_is_gone() {
        let (page, _) = render_cluster(1, "us-1/node/consensus");

        let panel = page.right[0].clone().into_string();
        assert!(panel.contains(r#"data-of="us-1/node/consensus""#), "{panel}");
        assert!(panel.contains("Status unknown"), "{panel}");
    }

    #[test]
    fn page_with_100k_actors_is_small() {
        let (sheet, _) = render_cluster(200, "");
        let parts = sheet.left.into_iter().chain(sheet.right);
        let bytes: usize = parts.map(|part| part.into_string().len()).sum();
        let head = sheet.head.into_string();
        assert!(head.contains("100,000 components"), "{head}");
        assert!(bytes < 300 << 10, "{bytes} B");
    }

    #[test]
    #[ignore = "measures speed"]
    fn rendering_time_scales_linearly() {
        let ((_, baseline), (_, took)) = (render_cluster(20, ""), render_cluster(200, ""));
        assert!(took < baseline * 25, "{took:?}, a tenth in {baseline:?}");
    }
}
