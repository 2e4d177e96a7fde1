use super::*;
use crate::consensus::types::{Batch, NodeId, log_id};
use domain::codec;
use openraft::{BasicNode, Membership};
use std::collections::{BTreeMap, BTreeSet};

/// Encodes the request of a candidate with an empty log.
pub fn vote_request(term: u64, candidate: NodeId) -> Vec<u8> {
    let request = RaftRequest::Vote { vote: Vote::new(term, candidate), last_log_id: None };
    codec::encode(VERSION, &request).unwrap()
}

fn hex(message: &impl Serialize) -> String {
    codec::encode(VERSION, message).unwrap().iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The file has the same messages in the types of openraft 0.9, whose encoding is kept.
#[test]
fn messages_keep_their_released_encoding() {
    let vote = Vote::new_committed(3, 1);
    let id = |index| log_id(3, 1, index);
    let position = |offset| ChunkPosition { snapshot: "s".into(), offset };
    let nodes = BTreeMap::from([(1, BasicNode::new("a")), (2, BasicNode::new("b"))]);
    let members = Membership::new(vec![BTreeSet::from([1])], nodes).unwrap();

    let requests = [
        RaftRequest::Append(AppendEntriesRequest {
            vote,
            prev_log_id: Some(id(4)),
            entries: vec![
                Entry { log_id: id(5), payload: EntryPayload::Blank },
                Entry { log_id: id(6), payload: EntryPayload::Normal(Batch::default()) },
                Entry { log_id: id(7), payload: EntryPayload::Membership(members.clone()) },
            ],
            leader_commit: Some(id(2)),
        }),
        RaftRequest::Vote { vote, last_log_id: Some(id(4)) },
        RaftRequest::Snapshot(SnapshotChunk {
            vote,
            last_log_id: Some(id(7)),
            last_membership: StoredMembership::new(Some(id(6)), members),
            position: position(9),
            data: vec![8, 9],
            is_last: true,
        }),
    ];
    let responses = [
        RaftResponse::Append(AppendResponse::Success),
        RaftResponse::Append(AppendResponse::Conflict),
        RaftResponse::Append(AppendResponse::HigherVote(vote)),
        RaftResponse::Vote(VoteResponse::new(vote, Some(id(4)), true)),
        RaftResponse::Snapshot(vote),
        RaftResponse::Mismatch { expected: position(0), found: position(9) },
        RaftResponse::Stopped,
    ];

    let encoded: Vec<String> = requests.iter().map(hex).chain(responses.iter().map(hex)).collect();
    assert_eq!(encoded, include_str!("released.hex").lines().collect::<Vec<_>>());
}
