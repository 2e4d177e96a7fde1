//! Sends the requests of the clients of earlier releases, which must be able to decode the answers.

use crate::refusals::Peer;
use crate::support::cluster::Cluster;
use incident_service::{IncidentRequest, IncidentResponse, IncidentService};
use incidents::Activity;

#[test]
fn client_gets_the_activities_that_it_does_not_know_as_comments() {
    let cluster = Cluster::start();
    cluster.attack("ws1");
    cluster.settle();
    let id = cluster.get(0, "/api/v1/incidents")[0]["id"].as_str().unwrap().parse().unwrap();
    cluster.run(&format!("incidents tag {id} pentest"));
    cluster.settle();

    let client = Peer::operator(&cluster, "ann", "--role analyst");
    let last_activity_after = |list: IncidentRequest| {
        client.call::<IncidentService>(&list).unwrap();
        match client.call::<IncidentService>(&IncidentRequest::History { id, offset: 0 }).unwrap() {
            IncidentResponse::History(mut items) => items.pop().unwrap().activity,
            other => panic!("{other:?}"),
        }
    };

    // Version 0.2.0 has no tags, and lists incidents without them.
    let activity = last_activity_after(IncidentRequest::List { known: None });
    let Activity::Comment { text, .. } = activity else { panic!("{activity:?}") };
    assert_eq!(text.as_deref(), Some("added the tag pentest"));

    let activity = last_activity_after(IncidentRequest::AnnotatedList { known: None });
    assert_eq!(activity, Activity::Tagged("pentest".into()));
}
