use super::*;
use crate::testing::{CLUSTER, MemberSpec, TestNetwork};
use crate::transport::{Identity, NoopHandler, Resource, Role};

const TIMEOUT: Duration = Duration::from_secs(60);

/// Returns each request, except for a few that fail.
struct Echo;

impl Service for Echo {
    const NAME: &'static str = "notify";
    const TIME_LIMIT: Option<Duration> = Some(TIMEOUT);
    type Request = Vec<u8>;
    type Response = Vec<u8>;

    fn permission(request: &Vec<u8>) -> Permission {
        if request == b"write" { Permission::Write(Resource::Members) } else { Permission::Read }
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        request: Vec<u8>,
    ) -> BoxFuture<'_, Result<Vec<u8>, Error>> {
        Box::pin(async move {
            match &request[..] {
                b"slow" => Err(Error::outcome_unknown("timeout")),
                b"newer" => Err(Error::malformed("unknown variant")),
                b"long" => {
                    tokio::time::sleep(crate::member::COMMIT_TIMEOUT * 3 / 2).await;
                    Ok(request)
                }
                _ => Ok(request),
            }
        })
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn registry_serves_authorized_calls() {
    let (network, dir) = (TestNetwork::default(), tempfile::tempdir().unwrap());
    let spec = MemberSpec { name: "eu-1", id: Some(1), incarnation: 1, seed: "" };
    let node = network.start(spec, dir.path(), Arc::new(NoopHandler)).await;
    let viewer = network.connect(&Identity::operator_as(CLUSTER, "ann", Role::Viewer).unwrap());
    let echo = async |body: &[u8]| call::<Echo>(&viewer, "eu-1", &body.to_vec(), TIMEOUT).await;
    assert!(matches!(echo(b"early").await, Err(Error::Rejected(_))));

    node.services.register(&Arc::new(Echo));
    assert_eq!(echo(b"read").await.unwrap(), b"read");
    let long = b"long".to_vec();
    let (of_operator, of_node) =
        tokio::join!(echo(&long), call::<Echo>(&node.transport, "eu-1", &long, TIMEOUT));
    assert_eq!([of_operator.unwrap(), of_node.unwrap()], [b"long"; 2]);
    assert!(matches!(echo(b"write").await, Err(Error::Rejected(reason)) if reason.contains("ann")));
    assert!(matches!(echo(b"slow").await, Err(Error::OutcomeUnknown(cause)) if cause == "timeout"));
    assert!(echo(b"newer").await.unwrap_err().to_string().ends_with("upgrade it first"));
    node.member.shutdown().await.unwrap();
}
