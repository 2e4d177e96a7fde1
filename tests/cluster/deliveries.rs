//! Tests that notifications survive recoverable rejections, and that delivery failures are visible.

use crate::support::cluster::Cluster;
use crate::support::http::{loss_count, value};
use crate::support::mock::MockService;
use crate::support::queries::warnings;
use crate::support::scenarios::deliveries::webhook;
use crate::support::wait::until;

#[test]
fn incidents_over_the_rate_limit_are_counted() {
    let (cluster, chat) = (Cluster::start(), MockService::http(webhook));
    // While the channel is failing, incidents accumulate without consuming the rate limit.
    chat.set_broken(true);
    cluster.add(&format!("chat slack http://{}/path-secret", chat.address));
    (0..12).for_each(|n| cluster.attack(&format!("host{n}.example")));
    let pending =
        |metrics: &str| value(metrics, "watchfire_notifications_pending{channel=\"chat\"}");
    until("all notifications are pending", || (cluster.sum(pending) == 12.0).then_some(()));
    chat.set_broken(false);
    cluster.settle();
    assert_eq!(chat.count("3 more incidents"), 1);
    assert_eq!(cluster.sum(|metrics| loss_count(metrics, "notification_summarized")), 3.0);
}

#[test]
fn faulty_message_is_dropped_visibly_without_blocking_others() {
    let (cluster, hook) = (Cluster::start(), MockService::http(webhook));
    cluster.add(&format!("hook webhook http://{}/path-secret", hook.address));
    cluster.attack("first.example");
    cluster.settle();
    cluster.attack("poison.example");
    until("the message is rejected", || (cluster.failing("hook") == 1.0).then_some(()));
    cluster.attack("second.example");
    cluster.settle();
    assert_eq!(hook.count("second.example"), 1);
    assert_eq!(cluster.failing("hook"), 0.0);
    let log = cluster.notify("log");
    let dropped = log.lines().find(|line| line.contains("REFUSED")).unwrap();
    assert!(dropped.contains("poison.example (HTTP 400: cannot parse this one)"), "{log}");
    assert!(warnings(cluster.dir()).contains("(notification_rejected)"));
    assert_eq!(cluster.sum(|metrics| loss_count(metrics, "notification_rejected")), 1.0);
    for (outcome, count) in [("sent", 2.0), ("refused", 1.0)] {
        let series =
            format!("watchfire_notifications_total{{channel=\"hook\",outcome=\"{outcome}\"}}");
        assert_eq!(cluster.sum(|metrics| value(metrics, &series)), count, "{outcome}");
    }
}
