//! The number of people who use a node, and the time for which they wait for its pages. The metrics
//! name no user.

use actors::timings::Latencies;
use coordination::control_log::access::{AuthenticatedCaller, TokenKind};
use coordination::control_log::limits::MAX_USERS;
use domain::entity::hash_bytes;
use domain::lock;
use observability::{Metrics, gauge};
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

const DAY: Duration = Duration::from_secs(86_400);

/// The periods for which active users are counted, by their labels.
const WINDOWS: [(&str, Duration); 3] =
    [("5m", Duration::from_secs(300)), ("1h", Duration::from_secs(3_600)), ("24h", DAY)];

/// Callers with an OIDC token need not be users of the cluster, so there can be more of them. The
/// gauge stays at this number if there are even more.
const MAX_TRACKED_USERS: usize = 8 * MAX_USERS;

/// Browsers report their own times, so one report must not be able to dominate the sum.
const MAX_PAGE_TIME: Duration = Duration::from_secs(60);

/// The use of the API and the console of one tenant.
#[derive(Default)]
pub struct Engagement {
    /// The time of each user's last request, by the hash of the name.
    last_requests: Mutex<BTreeMap<u64, Duration>>,
    page_times: Latencies,
}

impl Engagement {
    /// Notes a request. API keys belong to programs, and do not count.
    pub(super) fn record_request(&self, caller: &AuthenticatedCaller, now: Duration) {
        if caller.kind == Some(TokenKind::Key) {
            return;
        }
        let user = hash_bytes(caller.name.as_bytes());
        let mut last_requests = lock(&self.last_requests);
        if last_requests.len() < MAX_TRACKED_USERS || last_requests.contains_key(&user) {
            last_requests.insert(user, now);
        }
    }

    /// Notes how long a browser took to show the page with this route.
    pub fn record_page_time(&self, route: &'static str, time: Duration) {
        let times = self.page_times.with_labels(&[("page", route)]);
        times.observe(time.min(MAX_PAGE_TIME).as_secs_f64());
    }

    /// Adds the metrics, and forgets the users who no longer count in any of them.
    pub(super) fn write(&self, metrics: &mut Metrics, now: Duration) {
        let mut last_requests = lock(&self.last_requests);
        last_requests.retain(|_, last| now.saturating_sub(*last) < DAY);
        let active = WINDOWS.map(|(label, window)| {
            let users = last_requests.values().filter(|last| now.saturating_sub(**last) < window);
            ([("window", label)], users.count() as f64)
        });
        let help = "Users who sent a request to this node within the window; excludes API keys.";
        metrics.add(gauge("active_users", help), active);

        let help = "Time until a console page is shown, as measured by the browser.";
        metrics.histograms("console_page_seconds", help, &self.page_times);
    }
}
