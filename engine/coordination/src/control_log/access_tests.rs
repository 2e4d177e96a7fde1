//! Tests of authentication and the audit log.

use super::access::{AccessToken, TokenId, TokenKind};
use super::audit::AuditEntry;
use super::limits::{MAX_AUDIT_ENTRIES, MAX_SESSIONS_PER_USER};
use super::second_factors::{SecondFactor, SecondFactorChange, TotpKey, VerifiedCode};
use super::snapshot::{FORMAT_BASE, FORMAT_WITH_SCOPES};
use super::*;
use crate::roles::Role;
use domain::codec;
use domain::{Text, Timestamp};

fn run(log: &mut ControlLog, command: Command) -> CommandReply {
    let sequence = log.applied() + 1;
    log.apply(sequence, &CommandRequest { client: Client::default(), sequence, command })
}

const fn at(seconds: i64) -> Timestamp {
    Timestamp::from_micros(seconds * 1_000_000)
}

fn add(kind: TokenKind, name: &str, secret: &[u8], until: i64) -> Command {
    let (name, by) = (name.into(), "ann".into());
    let pass = AccessToken { kind, name, role: Role::Analyst, by, since: at(1), until: at(until) };
    Command::AddToken { id: TokenId::from_secret(secret), pass: Box::new(pass) }
}

fn exchange(link: &[u8], session: &[u8], now: i64) -> Command {
    let (link, session) = (TokenId::from_secret(link), TokenId::from_secret(session));
    Command::RedeemSignInLink { link, session, now: at(now), until: at(now + 100) }
}

/// Returns a log in which `bob` has signed in through a link.
fn with_bob() -> ControlLog {
    let mut log = ControlLog::default();
    assert_eq!(run(&mut log, add(TokenKind::Link, "bob", b"link", 10)), CommandReply::Done);
    assert_eq!(run(&mut log, exchange(b"link", b"browser", 2)), CommandReply::Done);
    log
}

#[test]
fn link_works_once_before_expiry() {
    let mut log = with_bob();
    let role = |log: &ControlLog, secret: &[u8], now| {
        log.access().authenticate(&TokenId::from_secret(secret), at(now)).map(|caller| caller.role)
    };
    assert_eq!(role(&log, b"browser", 3), Some(Role::Analyst));
    assert_eq!(role(&log, b"browser", 102), None, "the actor has stopped");
    assert_eq!(role(&log, b"link", 3), None);
    let again = run(&mut log, exchange(b"link", b"other", 3));
    assert_eq!(again, CommandReply::Rejected(Rejection::LinkUsed));
    run(&mut log, add(TokenKind::Link, "eve", b"late", 10));
    assert_eq!(role(&log, b"late", 3), None, "a link is not a session");
    assert_eq!(
        run(&mut log, exchange(b"late", b"x", 10)),
        CommandReply::Rejected(Rejection::LinkUsed)
    );
    assert!(!log.access().users().contains_key("eve"));
}

#[test]
fn user_changes_apply_to_existing_sessions() {
    let mut log = with_bob();
    let role = |log: &ControlLog| {
        log.access()
            .authenticate(&TokenId::from_secret(b"browser"), at(3))
            .map(|caller| caller.role)
    };
    let put = |role, locked| Command::PutUser { name: "bob".into(), role, locked, now: at(3) };
    run(&mut log, put(Role::Viewer, false));
    assert_eq!(role(&log), Some(Role::Viewer));
    run(&mut log, put(Role::Viewer, true));
    assert_eq!(role(&log), None);
    run(&mut log, add(TokenKind::Link, "bob", b"again", 10));
    assert!(
        run(&mut log, exchange(b"again", b"new", 4)).rejection().is_some(),
        "a locked user is rejected"
    );
    run(&mut log, put(Role::Admin, false));
    assert_eq!(role(&log), Some(Role::Admin));
    // A password change revokes all sessions except the one that made it.
    run(&mut log, exchange(b"again", b"new", 4));
    let (name, keep) = ("bob".into(), Some(TokenId::from_secret(b"new")));
    run(&mut log, Command::SetPassword { name, hash: "hash".into(), keep });
    assert_eq!(role(&log), None);
    assert!(log.access().authenticate(&TokenId::from_secret(b"new"), at(5)).is_some());
    run(&mut log, Command::RemoveUser("bob".into()));
    assert!(log.access().tokens().is_empty());
}

#[test]
fn sessions_are_capped_and_keys_have_own_role() {
    let mut log = with_bob();
    for n in 0..2 * MAX_SESSIONS_PER_USER {
        assert_eq!(
            run(&mut log, add(TokenKind::Session, "bob", &[n as u8], 50)),
            CommandReply::Done
        );
    }
    assert_eq!(log.access().tokens().len(), MAX_SESSIONS_PER_USER);
    run(&mut log, add(TokenKind::Key, "backup", b"key", 50));
    let caller = log.access().authenticate(&TokenId::from_secret(b"key"), at(3)).unwrap();
    assert_eq!((&*caller.name, caller.role), ("backup", Role::Analyst));
    assert_eq!(
        run(&mut log, Command::RevokeToken(TokenId::from_secret(b"key"))),
        CommandReply::Done
    );
    assert_eq!(log.access().authenticate(&TokenId::from_secret(b"key"), at(3)), None);
    assert!(run(&mut log, add(TokenKind::Session, "nobody", b"x", 50)).rejection().is_some());
}

#[test]
fn token_is_replaced_once_and_only_by_a_valid_one() {
    let mut log = ControlLog::default();
    run(&mut log, add(TokenKind::Key, "invited", b"old", 50));
    let old = TokenId::from_secret(b"old");
    let replace = |secret: &[u8], until| match add(TokenKind::Key, "joined", secret, until) {
        Command::AddToken { id, pass } => Command::ReplaceToken { old, id, pass },
        other => panic!("{other:?}"),
    };

    assert!(run(&mut log, replace(b"expired", 0)).rejection().is_some());
    assert_eq!(run(&mut log, replace(b"first", 50)), CommandReply::Done);
    assert_eq!(run(&mut log, replace(b"second", 50)), CommandReply::Unchanged);
    assert!(log.access().tokens().keys().eq([&TokenId::from_secret(b"first")]));
}

#[test]
fn region_scope_survives_other_user_changes() {
    let mut log = ControlLog::default();
    for region in ["eu", "us"] {
        run(&mut log, Command::AddRegion { region: region.into() });
    }
    let add = |kind, name: &str, secret: &[u8], region: &str| {
        let Command::AddToken { id, pass } = add(kind, name, secret, 50) else { unreachable!() };
        Command::AddScopedToken { id, pass, regions: [region.into()].into() }
    };
    let regions = |log: &ControlLog, secret: &[u8]| {
        let caller = log.authenticate(&TokenId::from_secret(secret), at(3)).unwrap();
        caller.regions.into_iter().collect::<Vec<_>>().join(" ")
    };
    let wrong = run(&mut log, add(TokenKind::Key, "backup", b"key", "moon"));
    assert_eq!(
        wrong,
        CommandReply::Rejected(Rejection::NotFound {
            kind: ObjectKind::Region,
            name: "moon".into()
        })
    );
    run(&mut log, add(TokenKind::Key, "backup", b"key", "eu"));
    run(&mut log, add(TokenKind::Link, "bob", b"link", "us"));
    run(&mut log, exchange(b"link", b"browser", 2));
    assert_eq!((&*regions(&log, b"key"), &*regions(&log, b"browser")), ("eu", "us"));
    // `PutUser` has no region scope and must preserve the existing one.
    let (name, role) = (Text::from("bob"), Role::Admin);
    run(&mut log, Command::PutUser { name: name.clone(), role, locked: true, now: at(3) });
    let put = |regions: &[&str]| Command::PutScopedUser {
        name: name.clone(),
        role,
        regions: regions.iter().map(|region| Text::from(*region)).collect(),
        locked: None,
        now: at(3),
    };
    assert_eq!(run(&mut log, put(&["us"])), CommandReply::Unchanged);
    assert_eq!(run(&mut log, put(&["eu", "us"])), CommandReply::Done);
    assert!(
        log.authenticate(&TokenId::from_secret(b"browser"), at(3)).is_none(),
        "a locked user is rejected"
    );
    run(&mut log, Command::PutUser { name: name.clone(), role, locked: false, now: at(3) });
    assert_eq!(regions(&log, b"browser"), "eu us");

    // Once no scopes remain, snapshots return to the format without them.
    let bytes = log.encode().unwrap();
    assert_eq!((bytes[0], ControlLog::decode(&bytes).unwrap()), (FORMAT_WITH_SCOPES, log.clone()));
    run(&mut log, put(&[]));
    run(&mut log, Command::RevokeToken(TokenId::from_secret(b"key")));
    let bytes = log.encode().unwrap();
    assert_eq!((bytes[0], ControlLog::decode(&bytes).unwrap()), (FORMAT_BASE, log.clone()));
    assert_eq!(log.digest().unwrap(), *blake3::hash(&codec::encode(4, &log).unwrap()).as_bytes());
}

#[test]
fn audit_entries_form_hash_chain() {
    let mut log = ControlLog::default();
    let entry = |n: usize| AuditEntry {
        at: at(n as i64),
        actor: "ann".into(),
        action: "POST /api/v1/exceptions".into(),
        detail: Text::from(n.to_string()),
    };
    let mut link = [0; 32];
    for n in 1..=MAX_AUDIT_ENTRIES + 10 {
        assert_eq!(
            run(&mut log, Command::AppendAuditEntry(Box::new(entry(n)))),
            CommandReply::Done
        );
        link = entry(n).chain_hash(&link);
    }
    let count = (MAX_AUDIT_ENTRIES + 10) as u64;
    assert_eq!(log.audit().count(), count);
    for (after, first) in [(0, 11), (10, 11), (11, 12), (count - 1, count), (count, count + 1)] {
        let (mut before, entries) = log.audit().after(after);
        let mut next = first;
        for (number, entry, link) in entries {
            assert_eq!((number, entry.chain_hash(&before)), (next, *link));
            (before, next) = (*link, next + 1);
        }
        assert_eq!((before, next), (link, count + 1));
    }
    let other = AuditEntry { actor: "bob".into(), ..entry(1) };
    assert_ne!(other.chain_hash(&[0; 32]), entry(1).chain_hash(&[0; 32]));
}

fn set_filter(user: &str, filter: &str) -> Command {
    Command::SetDefaultFilter { user: user.into(), filter: Some(filter.into()) }
}

#[test]
fn default_filter_survives_a_snapshot() {
    let mut log = with_bob();
    assert_eq!(run(&mut log, set_filter("bob", "tag:phishing")), CommandReply::Done);

    let restored = ControlLog::decode(&log.encode().unwrap()).unwrap();
    assert_eq!(restored.preferences().default_filter("bob").unwrap(), "tag:phishing");
}

#[test]
fn default_filter_needs_a_user() {
    let command = set_filter("nobody", "tag:phishing");
    assert!(run(&mut with_bob(), command).rejection().is_some());
}

fn with_second_factor() -> ControlLog {
    let mut log = with_bob();
    let recovery_codes = [TokenId([7; 32])].into();
    let factor = Box::new(SecondFactor { key: TotpKey([1; 20]), last_step: 5, recovery_codes });
    let add = SecondFactorChange::Add { user: "bob".into(), factor, keep: None };
    assert_eq!(run(&mut log, Command::ChangeSecondFactor(add)), CommandReply::Done);
    log
}

fn is_redeemed(log: &mut ControlLog, code: VerifiedCode) -> bool {
    let redeem = SecondFactorChange::Redeem { user: "bob".into(), code };
    run(log, Command::ChangeSecondFactor(redeem)) == CommandReply::Done
}

#[test]
fn code_of_a_second_factor_works_once_even_across_a_snapshot() {
    let mut log = with_second_factor();
    let codes = [VerifiedCode::Totp { step: 7 }, VerifiedCode::Recovery(TokenId([7; 32]))];
    assert_eq!(codes.map(|code| is_redeemed(&mut log, code)), [true, true]);

    let mut restored = ControlLog::decode(&log.encode().unwrap()).unwrap();
    assert_eq!(codes.map(|code| is_redeemed(&mut restored, code)), [false, false]);
    let steps = [6, 8].map(|step| is_redeemed(&mut restored, VerifiedCode::Totp { step }));
    assert_eq!(steps, [false, true]);
}

#[test]
fn second_factor_ends_with_its_user() {
    let mut log = with_second_factor();
    run(&mut log, Command::RemoveUser("bob".into()));
    assert_eq!(log.second_factors().of("bob"), None);
}
