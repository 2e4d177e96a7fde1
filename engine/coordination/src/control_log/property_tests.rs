use super::access::{AccessToken, TokenId, TokenKind};
use super::audit::AuditEntry;
use super::*;
use crate::roles::Role;
use domain::codec;
use domain::exception::{Exception, MAX_EXCEPTION_BYTES};
use domain::{Text, Timestamp};
use proptest::prelude::*;
use std::collections::BTreeMap;

fn name() -> impl Strategy<Value = Text> {
    prop_oneof![
        8 => (0u8..3).prop_map(|n| Text::from(["a", "b", "c"][usize::from(n)])),
        1 => Just(Text::default()),
        1 => (60usize..70).prop_map(|n| Text::from("é".repeat(n))),
    ]
}

fn evidence() -> impl Strategy<Value = Text> {
    prop_oneof![9 => "[a-z]{0,8}", 1 => "[a-z]{510,520}"].prop_map(Text::from)
}

fn number() -> impl Strategy<Value = u64> {
    prop_oneof![9 => 0u64..4, 1 => any::<u64>()]
}

/// Generates mostly small epochs, which often match the current one.
fn epoch() -> impl Strategy<Value = u64> {
    prop_oneof![9 => 0u64..6, 1 => any::<u64>()]
}

fn time() -> impl Strategy<Value = Timestamp> {
    prop_oneof![9 => 0i64..20, 1 => any::<i64>()].prop_map(Timestamp::from_micros)
}

fn placement() -> impl Strategy<Value = Command> {
    let workload = || 0u32..3;
    prop_oneof![
        3 => name().prop_map(|region| Command::AddRegion { region }),
        4 => (number(), name(), name(), 0u64..4).prop_map(|(node, name, region, incarnation)| {
            Command::JoinNode { node, name, region, address: "h:1".into(), incarnation }
        }),
        1 => (name(), any::<bool>(), any::<bool>()).prop_map(|(name, operator, lift)| {
            if lift {
                Command::UnbarName { name, operator }
            } else {
                Command::BarName { name, operator }
            }
        }),
        3 => number().prop_map(|node| Command::AdmitNode { node }),
        1 => number().prop_map(|node| Command::RemoveNode { node }),
        3 => (workload(), prop::collection::btree_set(0u32..6, 0..3), name(), name()).prop_map(
            |(workload, shards, home, failover)| Command::DefineWorkload {
                workload, shards, home, failover,
            }
        ),
        1 => (workload(), name(), name()).prop_map(|(workload, home, failover)| {
            Command::PlaceWorkload { workload, home, failover }
        }),
        1 => (workload(), [name(), name(), name(), name()], epoch()).prop_map(
            |(workload, [home, failover, expected_home, expected_failover], expected_epoch)| {
                Command::RehomeWorkload {
                    workload, home, failover, expected_home, expected_failover, expected_epoch,
                }
            }
        ),
        6 => (workload(), prop::option::of(number()), epoch()).prop_map(
            |(workload, owner, expected_epoch)| Command::AssignWorkload {
                workload, owner, expected_epoch,
            }
        ),
        1 => (workload(), epoch()).prop_map(|(workload, expected_epoch)| {
            Command::RemoveWorkload { workload, expected_epoch }
        }),
    ]
}

fn rollout() -> impl Strategy<Value = Command> {
    prop_oneof![
        2 => (0u8..4, evidence()).prop_map(|(h, evidence)| Command::RegisterBundle {
            hash: [h; 32], evidence,
        }),
        2 => (number(), evidence()).prop_map(|(version, evidence)| Command::ShadowBundle {
            version, evidence,
        }),
        2 => (number(), number(), evidence()).prop_map(|(version, node, evidence)| {
            Command::MarkBundleReady { version, node, evidence }
        }),
        2 => (number(), name(), evidence()).prop_map(|(version, region, evidence)| {
            Command::CanaryBundle { version, region, evidence }
        }),
        2 => (number(), epoch(), evidence()).prop_map(|(version, expected_epoch, evidence)| {
            Command::ActivateBundle { version, expected_epoch, evidence }
        }),
        1 => (number(), epoch(), evidence()).prop_map(|(version, expected_epoch, evidence)| {
            Command::RollbackBundle { version, expected_epoch, evidence }
        }),
        1 => number().prop_map(|version| Command::RetireBundle { version }),
    ]
}

fn settings() -> impl Strategy<Value = Command> {
    prop_oneof![
        (name(), number(), 0u8..3).prop_map(|(name, version, h)| Command::PublishPlaybook {
            name,
            version,
            hash: [h; 32],
        }),
        (name(), number()).prop_map(|(name, version)| Command::ActivatePlaybook { name, version }),
        name().prop_map(|name| Command::WithdrawPlaybook { name }),
        (name(), prop::option::of(evidence()))
            .prop_map(|(name, value)| Command::SetFlag { name, value }),
        (name(), evidence(), time()).prop_map(|(host, reason, until)| {
            let host = Some(host);
            Command::AddException(Box::new(Exception { host, reason, until, ..Default::default() }))
        }),
        (name(), prop::option::of(number()), prop::option::of(0u8..3), name()).prop_map(
            |(name, expected, hash, by)| {
                let hash = hash.map(|h| [h; 32]);
                Command::PutDocument { name, expected, hash, by }
            }
        ),
        (
            name(),
            prop::option::of(number()),
            prop::collection::vec(any::<u8>(), 0..4),
            prop::option::of(evidence()),
            time(),
        )
            .prop_map(|(id, expected, state, outcome, lasts)| Command::PutRun {
                id,
                expected,
                state,
                outcome,
                lasts,
            }),
        name().prop_map(|host| {
            let exception = Exception { host: Some(host), ..Default::default() };
            Command::RemoveException(exception.id())
        }),
    ]
}

/// Generates user, token and audit commands.
fn access() -> impl Strategy<Value = Command> {
    let id = || (0u8..6).prop_map(|n| TokenId([n; 32]));
    let role = || (0usize..Role::ALL.len()).prop_map(|n| Role::ALL[n].0);
    let pass =
        (0u8..3, name(), role(), time(), time()).prop_map(|(kind, name, role, since, until)| {
            let kind = [TokenKind::Link, TokenKind::Session, TokenKind::Key][usize::from(kind)];
            AccessToken { kind, name, role, by: "a".into(), since, until }
        });
    prop_oneof![
        (name(), role(), any::<bool>(), time())
            .prop_map(|(name, role, locked, now)| Command::PutUser { name, role, locked, now }),
        name().prop_map(Command::RemoveUser),
        (name(), evidence(), prop::option::of(id()))
            .prop_map(|(name, hash, keep)| Command::SetPassword { name, hash, keep }),
        (id(), pass).prop_map(|(id, pass)| Command::AddToken { id, pass: Box::new(pass) }),
        id().prop_map(Command::RevokeToken),
        (id(), id(), time(), time()).prop_map(|(link, session, now, until)| {
            Command::RedeemSignInLink { link, session, now, until }
        }),
        (time(), name(), evidence()).prop_map(|(at, actor, action)| {
            Command::AppendAuditEntry(Box::new(AuditEntry {
                at,
                actor,
                action,
                detail: Text::default(),
            }))
        }),
    ]
}

/// Generates requests from a few clients, including retries and reordered ones.
fn requests() -> impl Strategy<Value = Vec<CommandRequest>> {
    let command = prop_oneof![4 => placement(), 3 => rollout(), 3 => settings(), 2 => access()];
    let client = (prop_oneof![9 => 0u64..2, 1 => any::<u64>()], 0u64..2)
        .prop_map(|(opened, nonce)| Client { opened, nonce });
    let sequence = prop_oneof![1 => 0u64..20, 3 => 20u64..100_000];
    let one = (client, sequence, command).prop_map(|(client, sequence, command)| CommandRequest {
        client,
        sequence,
        command,
    });
    prop::collection::vec(one, 0..120)
}

fn replay(log: &mut ControlLog, from: u64, requests: &[CommandRequest]) -> Vec<CommandReply> {
    requests.iter().zip(from..).map(|(r, index)| log.apply(index, r)).collect()
}

/// Checks referential integrity, and that no shard is in two workloads.
fn check(log: &ControlLog) {
    let (nodes, workloads) = (log.nodes(), log.workloads());
    let mut seen = BTreeMap::new();
    for (number, w) in workloads.all() {
        assert!(w.owner.is_none_or(|o| nodes.members().contains_key(&o)));
        assert!(nodes.regions().contains(&w.home) && nodes.regions().contains(&w.failover));
        assert!(w.epoch <= log.epoch());
        for shard in &w.shards {
            assert_eq!(seen.insert(*shard, *number), None);
            assert_eq!(workloads.for_shard(*shard), Some(w));
        }
    }
    for pass in log.access().tokens().values().filter(|pass| pass.kind == TokenKind::Session) {
        assert!(log.access().users().contains_key(&pass.name));
    }
    let bundles = log.bundles();
    let active: Vec<u64> = bundles
        .all()
        .iter()
        .filter(|(_, b)| b.stage == BundleStage::Active)
        .map(|(v, _)| *v)
        .collect();
    assert_eq!(active, bundles.active().into_iter().collect::<Vec<_>>());
}

proptest! {
    #[test]
    fn same_requests_produce_same_state(requests in requests()) {
        let (mut one, mut two) = (ControlLog::default(), ControlLog::default());
        prop_assert_eq!(replay(&mut one, 1, &requests), replay(&mut two, 1, &requests));
        prop_assert_eq!(&one, &two);
        prop_assert_eq!(one.digest().unwrap(), two.digest().unwrap());
        check(&one);
    }

    #[test]
    fn epochs_are_monotonic_and_unique(requests in requests()) {
        let mut log = ControlLog::default();
        let mut given = std::collections::BTreeSet::new();
        let mut last: BTreeMap<u32, u64> = BTreeMap::new();
        let mut fresh = std::collections::BTreeSet::new();
        for (request, index) in requests.iter().zip(1..) {
            let before = log.epoch();
            let reply = log.apply(index, request);
            prop_assert!(log.epoch() >= before);
            let first = fresh.insert((request.client, request.sequence));
            if let (CommandReply::Epoch(e), true) = (&reply, first) {
                prop_assert!(*e > before && given.insert(*e));
            }
            for (number, w) in log.workloads().all() {
                // Epoch 0 means never assigned, possibly because the workload was removed and
                // redefined.
                if w.epoch > 0 {
                    let known = last.insert(*number, w.epoch).unwrap_or_default();
                    prop_assert!(w.epoch >= known);
                }
            }
        }
    }

    #[test]
    fn retry_is_idempotent(requests in requests(), again: usize) {
        let mut log = ControlLog::default();
        let replies = replay(&mut log, 1, &requests);
        if let Some(at) = again.checked_rem(requests.len()) {
            let index = requests.len() as u64;
            let before = log.clone();
            let reply = log.apply(index, &requests[at]);
            prop_assert_eq!(&log, &before);
            // The first request with this client and sequence number determines the reply.
            let same = |r: &CommandRequest| {
                (r.client, r.sequence) == (requests[at].client, requests[at].sequence)
            };
            let first = requests.iter().position(same).unwrap();
            if !matches!(replies[first].rejection(), Some(Rejection::FutureClient(_))) {
                prop_assert_eq!(&reply, &replies[first]);
            }
        }
    }

    #[test]
    fn snapshot_then_replay_equals_full_replay(requests in requests(), cut: usize) {
        let cut = cut % (requests.len() + 1);
        let mut whole = ControlLog::default();
        replay(&mut whole, 1, &requests);
        let mut first = ControlLog::default();
        replay(&mut first, 1, &requests[..cut]);
        let mut second = ControlLog::decode(&first.encode().unwrap()).unwrap();
        prop_assert_eq!(&first, &second);
        replay(&mut second, 1 + cut as u64, &requests[cut..]);
        prop_assert_eq!(&second, &whole);
        prop_assert_eq!(second.digest().unwrap(), whole.digest().unwrap());
    }

    #[test]
    fn rejection_changes_only_reply_cache(requests in requests()) {
        let mut log = ControlLog::default();
        for (request, index) in requests.iter().zip(1..) {
            let before = log.clone();
            if log.apply(index, request).rejection().is_some() {
                let mut after = log.clone();
                after.clients = before.clients.clone();
                after.applied = before.applied;
                prop_assert_eq!(after, before);
            }
        }
    }

    #[test]
    fn decoding_arbitrary_bytes_does_not_panic(bytes: Vec<u8>) {
        let _ = ControlLog::decode(&bytes);
    }
}

/// The worst-case state, with every limit reached, fits in a snapshot.
#[test]
fn largest_state_fits_in_snapshot() {
    use super::limits::*;
    let mut clients = ReplyCache::default();
    let long = Text::from("x".repeat(MAX_NAME_BYTES));
    let refusal = Rejection::InUse {
        kind: ObjectKind::Region,
        name: long.clone(),
        user_kind: ObjectKind::Workload,
        user: long.clone(),
    };
    for nonce in 0..MAX_CLIENTS as u64 {
        for sequence in 0..MAX_REPLIES_PER_CLIENT as u64 {
            let client = Client { opened: 0, nonce };
            clients.insert(1, client, sequence, CommandReply::Rejected(refusal.clone()));
        }
    }
    let replies = codec::encode(1, &clients).unwrap().len();
    // Worst cases: every bundle has all nodes, and so on.
    let bundles = MAX_BUNDLES * (MAX_NODES + 8) * (MAX_EVIDENCE_BYTES + 16);
    let playbooks = MAX_PLAYBOOKS * (MAX_NAME_BYTES + 32 + MAX_PLAYBOOK_VERSIONS * 40);
    let flags = MAX_FLAGS * (MAX_NAME_BYTES + MAX_FLAG_BYTES + 16);
    let exceptions = MAX_EXCEPTIONS * (MAX_EXCEPTION_BYTES + 64);
    let documents = MAX_DOCUMENTS * (MAX_DOCUMENT_NAME_BYTES + MAX_NAME_BYTES + 64);
    let small = MAX_WORKLOADS * (2 * MAX_NAME_BYTES + 64)
        + MAX_SHARDS as usize * 16
        + MAX_DEPARTED_NODES * 8;
    let nodes = MAX_NODES * (2 * MAX_NAME_BYTES + MAX_ADDRESS_BYTES + 64)
        + MAX_REGIONS * (MAX_NAME_BYTES + 8)
        + MAX_REVOKED_NAMES * (MAX_NAME_BYTES + 24)
        + 2 * MAX_BARRED_NAMES * (MAX_NAME_BYTES + 8);
    let passes = MAX_USERS * MAX_SESSIONS_PER_USER + MAX_SIGN_IN_LINKS + MAX_API_KEYS;
    let access = MAX_USERS * (MAX_NAME_BYTES + MAX_PASSWORD_HASH_BYTES + 32)
        + MAX_USERS * (MAX_NAME_BYTES + MAX_DEFAULT_FILTER_BYTES + 16)
        + MAX_USERS * (MAX_NAME_BYTES + MAX_RECOVERY_CODES * 32 + 48)
        + passes * (2 * MAX_NAME_BYTES + 72);
    let audit = MAX_AUDIT_ENTRIES * (MAX_AUDIT_ENTRY_BYTES + MAX_NAME_BYTES + 64);
    let runs = MAX_STORED_RUNS * (MAX_NAME_BYTES + 32)
        + MAX_RUNS * MAX_RUN_BYTES
        + MAX_BYTES_IN_EFFECT
        + MAX_OUTCOMES * (MAX_OUTCOME_BYTES + 8);
    let settings = playbooks + flags + exceptions + documents + access + audit + runs;
    let all = replies + bundles + settings + small + nodes;
    assert!(all < 47 << 20, "{all} bytes");
}
