//! Tests the replication of hourly counts and the forecasts made from them.

use super::*;
use crate::analytics::hourly_counts::{HourlyCounts, history};
use crate::protocol::message::{DataRequest, DataResponse};
use actors::response::forecaster::{ForecastStore, OutlookQuery};
use cluster::transport::Lane;
use forecast::{Measure, Subject};

/// 2026-01-10 10:00, in hours since the epoch.
const HOUR: i64 = 491_122;

#[tokio::test(flavor = "multi_thread")]
async fn new_node_pulls_hourly_counts_without_duplicates() {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "us")]);
    let nodes = [cluster.start(1).await, cluster.start(2).await];
    let log = log(3_000);
    for to in [1, 2] {
        assert!(cluster.send(&log, &[to], Durability::Local, &mut SendProgress::default()).await);
    }
    let store = Arc::new(cluster.store(9));
    let transport = cluster.transport(&Identity::node("acme", "ap", "n-9").unwrap());
    transport.set_node_id(9);
    let view: Arc<dyn ClusterView> = Arc::new(FakeView { me: 9, log: cluster.log.clone() });
    let counts = HourlyCounts::new(&store, &transport, &view, ThreadMode::default());
    for _ in 0..2 {
        // The second round has nothing to pull.
        counts.sync_from_peer().await;
    }
    let history = history(&store, i64::MIN).unwrap();
    let events = |region: Option<&str>| {
        let subject =
            Subject { region: region.map(str::to_owned), ..Subject::all(Measure::Events(None)) };
        history.series(&subject, HOUR + 1).map(|series| series.values().iter().sum::<f64>())
    };
    assert_eq!(events(None), Some(3_000.0));
    assert_eq!(events(Some("us")), Some(3_000.0), "the owner's region counts them");
    let findings = history.series(&Subject::all(Measure::Findings(None)), HOUR + 1).unwrap();
    assert!(findings.values().iter().sum::<f64>() >= 1.0);
    for node in nodes {
        node.kill().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn operator_can_read_forecasts_and_counts() {
    let cluster = TestCluster::new(&[(1, "eu")]);
    let node = cluster.start(1).await;
    assert!(cluster.send(&log(500), &[1], Durability::Local, &mut SendProgress::default()).await);
    let operator = cluster.transport(&Identity::operator("acme", "me").unwrap());
    let call = async |request: &DataRequest| {
        let body = crate::protocol::message::encode(request, &[]).unwrap();
        let response = operator.call("1", 0, Lane::Data, body, HANG_TIMEOUT).await.unwrap();
        crate::protocol::message::decode_response(&response).unwrap()
    };
    let query = OutlookQuery { until: Some(HOUR + 1), ..OutlookQuery::default() };
    let DataResponse::Forecasts { outlooks, .. } = call(&DataRequest::Forecasts(query)).await
    else {
        panic!()
    };
    let events = outlooks.iter().find(|o| o.subject == Subject::all(Measure::Events(None)));
    let events = events.unwrap();
    assert_eq!(events.series.values(), [500.0]);
    let error = events.forecast.as_ref().unwrap_err();
    assert!(error.contains("not enough data"), "{error}");
    // Audit evidence is built from the counts themselves.
    let response = call(&DataRequest::Hours(vec![(HOUR, 1)])).await;
    assert!(matches!(&response, DataResponse::Hours(rows) if rows.len() == 1), "{response:?}");
    node.kill().await;
}
