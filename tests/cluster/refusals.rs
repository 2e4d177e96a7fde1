//! Tests that nodes refuse unauthorized requests, and serve the same requests when authorized.
//!
//! Commands never send most of these requests, so the tests speak the cluster's protocols directly.

use crate::support::cluster::Cluster;
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::wait::until;
use admin::{ClusterClient, issue_token};
use cluster::control::{self, ControlRequest, ControlResponse};
use cluster::rpc::{self, Service};
use cluster::tcp::TcpConnector;
use cluster::transport::{Caller, Credentials, Lane, Transport};
use coordination::control_log::access::TokenKind;
use coordination::control_log::audit::AuditEntry;
use coordination::control_log::tenants::guest_name;
use coordination::control_log::{Client, Command, CommandReply, CommandRequest};
use coordination::features::FeatureLevel;
use coordination::roles::Role;
use datapath::protocol::message::{self, DataRequest, DataResponse};
use domain::Timestamp;
use encryption::{VaultRequest, VaultService};
use incident_service::{IncidentRequest, IncidentService};
use model_service::retraining::Retraining;
use model_service::retraining::message::LearningRequest;
use model_service::rollout::Rollout;
use model_service::rollout::message::{ModelRequest, ModelResponse};
use node_health::source_monitor::{SourceMonitor, SourceRequest};
use platform::task::Runtime;
use serde_json::{Value, json};
use std::fs;
use std::sync::Arc;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(30);

const RULE: &str = "
title: Draft
id: 0b7f0c56-5a0c-4d0e-8c3d-000000000001
logsource: {product: windows, service: security}
detection: {selection: {EventID: 1102}, condition: selection}
level: high
";

/// A response, or the reason for the refusal.
type Outcome<T> = Result<T, String>;

/// The holder of a certificate, who sends requests to the first node.
pub struct Peer {
    transport: Transport,
    address: String,
    runtime: Runtime,
}

impl Peer {
    fn load(cluster: &Cluster, name: &str) -> Self {
        let dir = cluster.dir().join("watchfire-cluster");
        let read = |file: &str| fs::read_to_string(dir.join(file)).unwrap();
        let certificate = read(&format!("{name}.pem"));
        let key = read(&format!("{name}.key"));
        let own = Credentials::from_pem(&read("ca.pem"), &certificate, &key).unwrap();
        Self {
            transport: Transport::new(own, Arc::new(TcpConnector), None, 0),
            address: format!("127.0.0.1:{}", cluster.port),
            runtime: Runtime::new().unwrap(),
        }
    }

    pub fn operator(cluster: &Cluster, name: &str, options: &str) -> Self {
        cluster.run(&format!("ca issue {name} --operator --folder watchfire-cluster {options}"));
        Self::load(cluster, name)
    }

    fn member(cluster: &Cluster) -> Self {
        let peer = Self::load(cluster, "eu-1");
        peer.transport.set_node_id(1);
        peer
    }

    pub fn call<S: Service>(&self, request: &S::Request) -> Outcome<S::Response> {
        let call = rpc::call::<S>(&self.transport, &self.address, request, TIMEOUT);
        self.runtime.block_on(call).map_err(|error| error.to_string())
    }

    fn send(&self, lane: Lane, body: Vec<u8>) -> Outcome<Vec<u8>> {
        let call = self.transport.call(&self.address, 0, lane, body, TIMEOUT);
        self.runtime.block_on(call).map_err(|error| error.to_string())
    }

    fn data(&self, request: &DataRequest) -> Outcome<DataResponse> {
        let response = self.send(Lane::Data, message::encode(request, &[]).unwrap())?;
        match message::decode_response(&response).unwrap() {
            DataResponse::Refused(reason) | DataResponse::Retry(reason) => Err(reason),
            response => Ok(response),
        }
    }

    fn control(&self, request: &ControlRequest) -> Outcome<ControlResponse> {
        let addresses = std::slice::from_ref(&self.address);
        let call = control::call_leader(&self.transport, addresses, request, TIMEOUT);
        match self.runtime.block_on(call).map_err(|error| error.to_string())? {
            ControlResponse::Refused(reason) => Err(reason),
            response => Ok(response),
        }
    }

    fn node_id(&self, name: &str) -> u64 {
        let response = self.control(&ControlRequest::Status { digest: false });
        let Ok(ControlResponse::Status(status)) = response else { panic!("{response:?}") };
        *status.members.iter().find(|(_, member)| member.name == name).unwrap().0
    }

    fn propose(&self, command: Command) -> Outcome<CommandReply> {
        let client = Client { opened: 0, nonce: host::entropy::random() };
        let request = CommandRequest { client, sequence: 1, command };
        match self.control(&ControlRequest::Propose(Box::new(request)))? {
            ControlResponse::Reply(reply) => Ok(reply),
            other => panic!("unexpected response {other:?}"),
        }
    }
}

fn add_rule(cluster: &Cluster) {
    fs::write(cluster.dir().join("draft.yml"), RULE).unwrap();
    cluster.run("rules add draft.yml");
    cluster.settle();
}

#[track_caller]
fn assert_refused<T>(outcome: Outcome<T>, expected: &str) {
    let reason = outcome.err().expect("the request must be refused");
    assert!(reason.contains(expected), "{reason}");
}

#[test]
fn certificates_grant_only_their_own_rights() {
    let cluster = Cluster::start();
    cluster.run("tenants add acme");
    cluster.attack("ws1");
    cluster.settle();
    let admin = Peer::operator(&cluster, "ann", "--role admin");

    check_requests_of_nodes(&admin, &Peer::member(&cluster));
    check_tenants(&cluster, &admin);
    check_claimed_names(&cluster, &admin);
    check_downloads(&cluster, &admin);
    check_shippers(&cluster);
}

#[test]
fn access_depends_on_membership_and_a_quorum() {
    let cluster = Cluster::start();
    cluster.run("tenants add acme");
    cluster.attack("ws1");
    cluster.settle();
    let admin = Peer::operator(&cluster, "ann", "--role admin");

    check_peer_services(&cluster, &admin);
    check_gossip(&cluster, &admin);
    check_guests(&cluster, &admin);
    check_renewal(&cluster);
    check_exports(&cluster, &admin);
}

/// Checks that not even an administrator may send what nodes send to each other.
fn check_requests_of_nodes(admin: &Peer, node: &Peer) {
    let requests: [fn(&Peer) -> Outcome<()>; 6] = [
        |peer| peer.data(&DataRequest::CheckpointVersions).map(drop),
        |peer| peer.data(&DataRequest::ReadRegisters { prefix: String::new() }).map(drop),
        |peer| peer.call::<IncidentService>(&IncidentRequest::Store(Vec::new())).map(drop),
        |peer| peer.call::<Retraining>(&LearningRequest::Shelves).map(drop),
        |peer| peer.call::<Rollout>(&ModelRequest::Report(Vec::new()).into()).map(drop),
        |peer| peer.call::<SourceMonitor>(&SourceRequest::GetTable).map(drop),
    ];
    for (index, send) in requests.iter().enumerate() {
        assert_eq!(send(node), Ok(()), "request {index}");
        assert_refused(send(admin), "only nodes may");
    }

    // The archive's request type is private. This is `Inventory` with no digests, from day 0.
    let body = domain::codec::encode_varint(1, &[6_u32, 0, 0]).unwrap();
    let inventory = ControlRequest::Call { service: "archive".into(), body };
    node.control(&inventory).unwrap();
    assert_refused(admin.control(&inventory), "only nodes may");

    for request in [ControlRequest::RenewLeases(vec![]), ControlRequest::ReleaseLeases(vec![])] {
        node.control(&request).unwrap();
        assert_refused(admin.control(&request), "only members can");
    }

    let address = admin.address.clone();
    for request in [
        ControlRequest::ReserveNodeId { address: address.clone() },
        ControlRequest::Join { id: 0, address, incarnation: 1, votes: true },
    ] {
        assert_refused(admin.control(&request), "joining requires a node certificate");
    }
    let raise = Command::RaiseFeatureLevel(FeatureLevel::CURRENT);
    assert_refused(admin.propose(raise), "only the leader");
}

/// Checks that a tenant's connections cannot reach what all tenants share.
fn check_tenants(cluster: &Cluster, admin: &Peer) {
    let customer = Peer::operator(cluster, "bo", "--tenant acme");
    until("the tenant has started", || customer.control(&ControlRequest::Access).ok());

    admin.control(&ControlRequest::Snapshot).unwrap();
    assert_refused(customer.control(&ControlRequest::Snapshot), "affects the whole cluster");
    let bar = Command::BarName { name: "eve".into(), operator: true };
    assert_refused(customer.propose(bar.clone()), "only the provider has the permission");
    assert_eq!(admin.propose(bar), Ok(CommandReply::Done));
    customer.call::<VaultService>(&VaultRequest::Status).unwrap();
    assert_refused(customer.call::<VaultService>(&VaultRequest::Prepare), "only the provider");

    let mut node = Peer::member(cluster);
    node.transport = node.transport.for_tenant("acme");
    node.control(&ControlRequest::Access).unwrap();
    assert_refused(node.send(Lane::Raft, Vec::new()), "tenants do not use this lane");
}

/// Checks that the name in the certificate replaces the one that a command claims.
fn check_claimed_names(cluster: &Cluster, admin: &Peer) {
    let now = host::clock::wall();
    let entry =
        AuditEntry { at: now, actor: "somebody".into(), action: "note".into(), detail: "".into() };
    let append = Command::AppendAuditEntry(Box::new(entry)).in_tenant("acme");
    assert_eq!(admin.propose(append), Ok(CommandReply::Done));
    cluster.settle();
    let audit = cluster.run("--tenant acme audit");
    assert!(audit.contains("ann") && !audit.contains("somebody"), "{audit}");
}

/// Checks that an operator cannot download a document that may hold secrets.
fn check_downloads(cluster: &Cluster, admin: &Peer) {
    cluster.set_up_responses("");
    add_rule(cluster);
    let listed = admin.call::<Rollout>(&ModelRequest::Documents.into()).unwrap();
    let ModelResponse::Documents(mut documents) = listed.header else { panic!("no documents") };
    let download = |hash| admin.call::<Rollout>(&ModelRequest::Chunk { hash, offset: 0 }.into());

    let private = documents.remove("response.toml").unwrap();
    assert_refused(download(private.hash), "download denied");
    let rules = documents.values().next().unwrap();
    assert!(!download(rules.hash).unwrap().body.is_empty());
}

/// Checks that a certificate for sending logs reads nothing that was derived from them.
fn check_shippers(cluster: &Cluster) {
    let viewer = Peer::operator(cluster, "di", "--role viewer");
    let shipper = Peer::operator(cluster, "vector", "--role shipper");
    let id = until("there is a finding", || {
        cluster.get(0, "/api/v1/findings")["threats"][0]["id"].as_str()?.parse().ok()
    });

    shipper.data(&DataRequest::Ledger { source: "auth.log".into() }).unwrap();
    let reads = [
        DataRequest::Filings { after: None },
        DataRequest::Examples(id),
        DataRequest::ExplainAsConfigured { id, verify: false },
        DataRequest::Hidden,
    ];
    for request in &reads {
        viewer.data(request).unwrap();
    }
    let outcomes = reads.map(|request| shipper.data(&request));
    let is_denied = |outcome: &Outcome<_>| outcome.as_ref().is_err_and(|e| e.contains("*:read"));
    assert!(outcomes.iter().all(is_denied), "{outcomes:?}");
}

/// Builds a call to a service whose request type is private.
fn json_call(service: &str, request: &Value) -> ControlRequest {
    ControlRequest::Call { service: service.into(), body: request.to_string().into_bytes() }
}

/// Checks that only nodes train together, announce traces and send whole findings.
fn check_peer_services(cluster: &Cluster, admin: &Peer) {
    let seen = until("there is a finding", || {
        match admin.control(&ControlRequest::ListFindings(Box::default())) {
            Ok(ControlResponse::Findings(mut page)) => page.records.pop(),
            _ => None,
        }
    });
    let triage = ControlRequest::TriageIfUnchanged { seen: Box::new(seen), update: Box::default() };
    // This is `Fit` for the first class, in cycle 0.
    let body = domain::codec::encode_varint(1, &[0_u32; 3]).unwrap();
    let fit = ControlRequest::Call { service: "federation".into(), body };
    let context = json!({ "trace": vec![1; 16], "span": vec![1; 8], "is_sampled": true });
    let announce = json_call("traces", &json!({ "context": context, "findings": [] }));

    let node = Peer::member(cluster);
    for request in [triage, fit, announce] {
        node.control(&request).unwrap();
        assert_refused(admin.control(&request), "only nodes may");
    }
}

/// Checks that only a member may push findings, and that operators stay off the lanes of nodes.
fn check_gossip(cluster: &Cluster, admin: &Peer) {
    // This is `Push` without a floor or records, and also `Stored` with nothing dropped.
    let empty = domain::codec::encode_varint(3, &[0_u32; 3]).unwrap();
    let member = Peer::load(cluster, "us-1");
    member.transport.set_node_id(admin.node_id("us-1"));
    assert_eq!(member.send(Lane::Gossip, empty.clone()).unwrap(), empty);

    let unregistered = Peer::load(cluster, "us-1");
    assert_refused(unregistered.send(Lane::Gossip, empty.clone()), "is not registered");
    for lane in [Lane::Gossip, Lane::Bulk, Lane::Raft] {
        let outcome = admin.send(lane, empty.clone());
        assert!(outcome.is_err(), "{lane:?}: {outcome:?}");
    }
}

/// Checks that a guest signs out only at home, and that disabling an SSO user's guest account also
/// locks them out of their own account in the tenant.
fn check_guests(cluster: &Cluster, admin: &Peer) {
    let name = "flo~0123456789abcdef";
    let role = Role::Analyst;
    let now = host::clock::wall();
    let user = |name, locked| Command::PutUser { name, role, locked, now };
    let at_home = issue_token(TokenKind::Session, name, role, "ann", 3600.0);
    let in_tenant = issue_token(TokenKind::Session, name, role, "ann", 3600.0);
    for command in [
        user(name.into(), false),
        at_home.command,
        user(guest_name(name), false).in_tenant("acme"),
        user(name.into(), false).in_tenant("acme"),
        in_tenant.command.in_tenant("acme"),
    ] {
        assert_eq!(admin.propose(command), Ok(CommandReply::Done));
    }
    cluster.settle();
    let send = |secret: &str, line: &str| {
        let auth = format!("Authorization: Bearer {secret}");
        let (status, _, body) = http_request(cluster.port, line, &auth, &Value::Null).unwrap();
        if status < 300 { Ok(()) } else { Err(format!("{status} {}", body["detail"])) }
    };

    let me = "GET /t/acme/api/v1/me";
    until("the guest is admitted", || send(&at_home.secret, me).ok());
    assert_refused(
        send(&at_home.secret, "DELETE /t/acme/api/v1/sessions/current"),
        "sign out there",
    );
    send(&at_home.secret, "DELETE /api/v1/sessions/current").unwrap();
    cluster.settle();
    assert_refused(send(&at_home.secret, me), "401");

    send(&in_tenant.secret, me).unwrap();
    admin.propose(user(guest_name(name), true).in_tenant("acme")).unwrap();
    cluster.settle();
    assert_refused(send(&in_tenant.secret, me), "is disabled");
}

/// Checks the verification that precedes the renewal of a certificate. This revokes that of `ap-1`.
fn check_renewal(cluster: &Cluster) {
    let authority = Peer::load(cluster, "ann");
    let node = authority.node_id("ap-1");
    let identity = Peer::load(cluster, "ap-1").transport.identity();
    let client = ClusterClient::new(Arc::new(authority.transport), vec![authority.address]);
    let verify = |issued| {
        let caller =
            Caller { identity: identity.clone(), issued, node, lane: Lane::Control, tenant: None };
        authority.runtime.block_on(client.verify_member(&caller)).map_err(|error| error.to_string())
    };

    let old = host::clock::wall().plus_secs(-60.0);
    verify(old).unwrap();
    cluster.run("cluster bar ap-1");
    assert_refused(verify(old), "deny list");
    cluster.run("cluster unbar ap-1");
    assert_refused(verify(old), "is revoked");
    verify(host::clock::wall().plus_secs(60.0)).unwrap();
}

/// Checks that an export is withheld if it cannot be audited. This ends the quorum.
fn check_exports(cluster: &Cluster, admin: &Peer) {
    let period =
        json!({ "from": Timestamp::from_micros(0), "to": host::clock::wall(), "after": 0 });
    let export = json_call("audit", &period);
    assert!(matches!(admin.control(&export), Ok(ControlResponse::CallResult(_))));

    cluster.nodes.kill("us-1");
    cluster.nodes.kill("ap-1");
    assert_refused(admin.control(&export), "exports need a quorum");
}

/// Creates an API key with `access key`, and returns its header.
fn create_key(cluster: &Cluster, arguments: &str) -> String {
    let printed = cluster.run(&format!("access key {arguments}"));
    format!("Authorization: Bearer {}", printed.lines().next().unwrap())
}

#[test]
fn api_keys_grant_only_their_own_rights() {
    let cluster = Cluster::start();
    cluster.run("site add paris --home eu");
    let analyst = create_key(&cluster, "analyst --role analyst");
    let shipper = create_key(&cluster, "shipper --role shipper");
    let in_eu = create_key(&cluster, "in-eu --role admin --region eu");
    let in_us = create_key(&cluster, "in-us --role admin --region us");
    let in_both = create_key(&cluster, "in-both --role admin --region eu --region us");
    let url = format!("http://127.0.0.1:{}", cluster.port + API_PORT_OFFSET);
    let invited = cluster.json(&format!("edge invite lyon --url {url} --output json"));
    let token = uplink::EdgeToken::decode(invited["token"].as_str().unwrap()).unwrap();
    let invitation = format!("Authorization: Bearer {}", token.key);
    cluster.settle();
    let send = |auth: &str, line: &str, body: &Value| {
        let (status, _, body) = http_request(cluster.port + 1, line, auth, body).unwrap();
        if status < 300 { Ok(()) } else { Err(format!("{status} {}", body["detail"])) }
    };

    let stop = |auth| send(auth, "PUT /api/v1/responses/stopped", &json!({ "stopped": true }));
    assert_refused(stop(&in_eu), "approvals:write only in eu");
    stop(&cluster.auth).unwrap();

    let plan = json!({ "node": "us-1", "plan": true });
    let move_site = |auth| send(auth, "PUT /api/v1/sites/paris/owner", &plan);
    assert_refused(move_site(&in_eu), "regions:write only in eu");
    assert_refused(move_site(&in_us), "regions:write only in us");
    move_site(&in_both).unwrap();

    let account = json!({ "userId": "ann" });
    let look_up = |auth| send(auth, "POST /api/threat/analyze-behavior", &account);
    assert_refused(look_up(&shipper), "*:read");
    look_up(&cluster.auth).unwrap();

    add_rule(&cluster);
    let backtest =
        |auth| send(auth, "POST /api/v1/rules/Draft/backtests", &json!({ "yaml": RULE }));
    assert_refused(backtest(&analyst), "playbooks:write");
    backtest(&cluster.auth).unwrap();

    let download = format!("GET /api/v1/uplink/blobs/{}", "0".repeat(64));
    for line in ["POST /api/v1/uplink/reports", &download] {
        assert_refused(send(&invitation, line, &Value::Null), "a token only allows joining");
    }

    let password = json!({ "password": "a long password" });
    assert_refused(send(&analyst, "PUT /api/v1/me/password", &password), "a browser session");
    assert_refused(send(&shipper, "HEAD /api/v1/findings", &Value::Null), "403");
    send(&analyst, "HEAD /api/v1/findings", &Value::Null).unwrap();
}
