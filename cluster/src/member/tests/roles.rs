//! Tests of operator RBAC and of the attribution of changes.

use super::*;
use crate::fabric::{Identity, Role};
use ::regions::control_log::{ApprovalId, ApprovalState};
use ::threat::Timestamp;

/// Proposes a command as an operator with this name and role. Returns the reason if the node
/// rejects it.
async fn propose(world: &World, who: (&str, Role), command: Command) -> Result<Reply, String> {
    let fabric = world.fabric(&Identity::operator_as("acme", who.0, who.1).unwrap());
    let opened = control::ask(&fabric, "eu-1", &ControlRequest::Status { digest: false }, LONG);
    let ControlResponse::Status(status) = opened.await.unwrap() else { panic!("no status") };
    // Each command uses a separate client.
    let nonce = ::threat::entity::hash_bytes(format!("{who:?} {command:?}").as_bytes());
    let client = Client { opened: status.applied, nonce };
    let request = ControlRequest::Propose(Box::new(Request { client, sequence: 1, command }));
    match control::ask(&fabric, "eu-1", &request, LONG).await.unwrap() {
        ControlResponse::Reply(reply) => Ok(reply),
        ControlResponse::Refused(reason) => Err(reason),
        other => panic!("{other:?}"),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn operators_do_what_their_role_lets_them_and_under_their_own_name() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(LONG, eu.admitted()).await.unwrap();
    let set = |name: &str| Command::SetFlag { name: name.into(), value: Some("1".into()) };
    let refused = propose(&world, ("ann", Role::Analyst), set("x")).await.unwrap_err();
    assert!(refused.contains("flags:write"), "{refused}");
    // A region directive is stored as a flag, but needs the permission for regions.
    let order = ::regions::orders::command("eu", Some(::regions::orders::Order::Drain));
    assert!(propose(&world, ("kit", Role::MlEngineer), order.clone()).await.is_err());
    assert_eq!(propose(&world, ("kim", Role::PlatformOperator), set("x")).await, Ok(Reply::Done));
    assert_eq!(propose(&world, ("joe", Role::ChaosOperator), order).await, Ok(Reply::Done));
    // The requester and approver come from the certificate, not from the command.
    let (id, now) = (ApprovalId(7), Timestamp::from_micros(1));
    let ask = Command::RequestApproval {
        id,
        subject: "isolate 10.0.0.7".into(),
        requester: "somebody".into(),
        quorum: 1,
        expires: Timestamp::from_micros(1_000),
        now,
    };
    let decide = |person: &str| Command::Decide { id, person: person.into(), approve: true, now };
    propose(&world, ("ann", Role::Responder), ask).await.unwrap();
    let own = propose(&world, ("ann", Role::Responder), decide("bob")).await.unwrap();
    assert!(own.refusal().is_some(), "who asked approves nothing: {own:?}");
    propose(&world, ("bob", Role::Responder), decide("eve")).await.unwrap();
    let (_, approval) = eu.read(|log| log.approvals().all()[&id].clone());
    assert_eq!((&*approval.requester, approval.approvers.len()), ("ann", 1));
    assert!(approval.approvers.contains("bob"));
    assert!(matches!(approval.state, ApprovalState::Granted), "{:?}", approval.state);
}
