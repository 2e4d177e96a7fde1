//! Tests of operator RBAC and of the attribution of changes.

use super::*;
use crate::transport::{Identity, Role};

/// Proposes a command as an operator with this name and role. Returns the reason if the node
/// rejects it.
async fn propose(
    world: &World,
    operator: (&str, Role),
    command: Command,
) -> Result<CommandReply, String> {
    let transport =
        world.transport(&Identity::operator_as("acme", operator.0, operator.1).unwrap());
    let opened =
        control::call(&transport, "eu-1", &ControlRequest::Status { digest: false }, TIMEOUT);
    let ControlResponse::Status(status) = opened.await.unwrap() else { panic!("no status") };
    // Each command uses a separate client.
    let nonce = ::domain::entity::hash_bytes(format!("{operator:?} {command:?}").as_bytes());
    let client = Client { opened: status.applied, nonce };
    let request =
        ControlRequest::Propose(Box::new(CommandRequest { client, sequence: 1, command }));
    match control::call(&transport, "eu-1", &request, TIMEOUT).await.unwrap() {
        ControlResponse::Reply(reply) => Ok(reply),
        ControlResponse::Refused(reason) => Err(reason),
        other => panic!("{other:?}"),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn operator_commands_are_authorized_and_attributed() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    let set = |name: &str| Command::SetFlag { name: name.into(), value: Some("1".into()) };
    let refused = propose(&world, ("ann", Role::Analyst), set("x")).await.unwrap_err();
    assert!(refused.contains("flags:write"), "{refused}");
    // A region directive is stored as a flag, but needs the permission for regions.
    let directive = ::coordination::directives::command(
        "eu",
        Some(::coordination::directives::RegionDirective::Drain),
    );
    assert!(propose(&world, ("kit", Role::MlEngineer), directive.clone()).await.is_err());
    assert_eq!(
        propose(&world, ("kim", Role::PlatformOperator), set("x")).await,
        Ok(CommandReply::Done)
    );
    assert_eq!(
        propose(&world, ("joe", Role::ChaosOperator), directive).await,
        Ok(CommandReply::Done)
    );
    // The author comes from the certificate, not from the command.
    let (name, by) = ("notes".into(), "somebody".into());
    let put = Command::PutDocument { name, expected: None, hash: Some([1; 32]), by };
    propose(&world, ("ann", Role::Admin), put).await.unwrap();
    assert_eq!(eu.read(|log| log.documents().all()["notes"].by.clone()), "ann");
}
