use super::*;
use crate::control_log::access::AccessToken;
use crate::control_log::second_factors::SecondFactorChange;
use crate::roles::Role;
use crate::test_bench::Bench;

const NOW: Timestamp = Timestamp::from_micros(1);

fn bench() -> Bench {
    let mut bench = Bench::with_nodes(&[(1, "eu")]);
    for name in ["eu", "paris", IDENTITY_SITE] {
        let (name, home, settings) = (name.into(), "eu".into(), Default::default());
        bench.run(Command::AddSite { name, home, parent: None, settings });
    }
    for name in ["acme", "globex"] {
        bench.run(Command::PutTenant { name: name.into(), settings: Box::default() });
    }
    bench
}

fn put_user(name: &str, role: Role) -> Command {
    Command::PutUser { name: name.into(), role, locked: false, now: NOW }
}

fn add_token(id: u8, kind: TokenKind, name: &str) -> Command {
    let (name, until) = (name.into(), NOW.plus_secs(60.0));
    let pass = AccessToken { kind, name, role: Role::Admin, by: "".into(), since: NOW, until };
    Command::AddToken { id: TokenId([id; 32]), pass: Box::new(pass) }
}

fn set_flag(name: &str) -> Command {
    Command::SetFlag { name: name.into(), value: Some("all".into()) }
}

fn is_refused(bench: &mut Bench, command: Command) -> bool {
    matches!(bench.try_run(command), CommandReply::Rejected(Rejection::InvalidTenant(_)))
}

#[test]
fn tenant_changes_only_its_own_log_and_follows_the_cluster() {
    let mut bench = bench();
    bench.run(set_flag("own").in_tenant("acme"));
    bench.run(set_flag("vault.scope"));
    bench.run(set_flag("private"));
    bench.run(Command::AddRegion { region: "us".into() });
    let flags = |bench: &Bench, tenant| {
        let flags = bench.log.of_tenant(tenant).unwrap().settings().flags().keys();
        flags.map(Text::to_string).collect::<Vec<_>>()
    };
    assert_eq!(flags(&bench, Some("acme")), ["own", "vault.scope"]);
    assert_eq!(flags(&bench, Some("globex")), ["vault.scope"]);
    assert_eq!(flags(&bench, None), ["private", "vault.scope"]);
    assert_eq!(bench.log.of_tenant(Some("acme")).unwrap().nodes(), bench.log.nodes());
    for command in [
        Command::RemoveNode { node: 1 },
        set_flag("vault.scope"),
        set_flag("own").in_tenant("globex"),
        Command::RemoveTenant { name: "globex".into() },
        add_token(1, TokenKind::Link, "ann@provider"),
    ] {
        assert!(is_refused(&mut bench, command.in_tenant("acme")), "{command:?}");
    }
}

#[test]
fn tenant_sees_only_its_sites() {
    let mut bench = bench();
    let settings = TenantSettings { site: Some("paris".into()), ..TenantSettings::default() };
    bench.run(Command::PutTenant { name: "acme".into(), settings: Box::new(settings) });
    for (tenant, expected) in [("acme", "paris"), ("globex", "eu")] {
        let sites = bench.log.of_tenant(Some(tenant)).unwrap().sites().all().values();
        assert_eq!(sites.map(|it| &*it.name).collect::<Vec<_>>(), [expected, IDENTITY_SITE]);
    }
    assert!(bench.try_run(Command::RemoveSite { name: "paris".into() }).rejection().is_some());
}

#[test]
fn only_a_session_with_a_granted_role_crosses_tenants() {
    let mut bench = bench();
    bench.run(put_user("ann", Role::Admin));
    bench.run(add_token(1, TokenKind::Session, "ann"));
    bench.run(add_token(2, TokenKind::Key, "ann"));
    bench.run(add_token(3, TokenKind::Key, "shipper").in_tenant("acme"));
    bench.run(put_user("ann@provider", Role::Viewer).in_tenant("acme"));
    let roles = |bench: &Bench, id| {
        let role = |tenant| bench.log.authenticate_in(tenant, &TokenId([id; 32]), NOW);
        [None, Some("acme"), Some("globex")].map(|tenant| role(tenant).map(|it| it.role))
    };
    assert_eq!(roles(&bench, 1), [Some(Role::Admin), Some(Role::Viewer), None]);
    assert_eq!(roles(&bench, 2), [Some(Role::Admin), None, None]);
    assert_eq!(roles(&bench, 3), [None, Some(Role::Admin), None]);
    bench.run(Command::RemoveUser("ann".into()));
    bench.run(put_user("ann", Role::Viewer));
    bench.run(add_token(4, TokenKind::Session, "ann"));
    assert_eq!(roles(&bench, 4), [Some(Role::Viewer), None, None]);
}

#[test]
fn tenant_cannot_register_the_token_of_another() {
    let mut bench = bench();
    let key = |id| add_token(id, TokenKind::Key, "shipper");
    assert!(!is_refused(&mut bench, key(1)));
    assert!(!is_refused(&mut bench, key(2).in_tenant("globex")));
    assert!([1, 2].into_iter().all(|id| is_refused(&mut bench, key(id).in_tenant("acme"))));
}

#[test]
fn snapshot_holds_tenants_and_retired_names() {
    let mut bench = bench();
    bench.run(put_user("bo", Role::Analyst).in_tenant("acme"));
    bench.run(Command::RemoveTenant { name: "globex".into() });
    let snapshot = bench.log.encode().unwrap();
    assert_eq!(ControlLog::decode(&snapshot).unwrap(), bench.log);
    assert!((0..snapshot.len()).all(|end| ControlLog::decode(&snapshot[..end]).is_err()));
    for name in ["globex", "default", "../x", "Acme", ""] {
        let put = Command::PutTenant { name: name.into(), settings: Box::default() };
        assert!(is_refused(&mut bench, put), "{name}");
    }
}

#[test]
fn users_with_one_guest_name_do_not_share_its_role() {
    let [ann, bo] = ["ann", "bo"].map(|end| format!("{}{end}", "x".repeat(55)));
    let mut bench = bench();
    bench.run(put_user(&ann, Role::Viewer));
    bench.run(put_user(&guest_name(&ann), Role::Admin).in_tenant("acme"));
    let now = NOW.plus_secs(1.0);
    bench.run(Command::PutUser { name: (&*bo).into(), role: Role::Viewer, locked: false, now });
    bench.run(add_token(1, TokenKind::Session, &ann));
    bench.run(add_token(2, TokenKind::Session, &bo));

    let caller = |id| bench.log.authenticate_in(Some("acme"), &TokenId([id; 32]), now);
    assert_eq!([1, 2].map(|id| caller(id).map(|guest| guest.role)), [Some(Role::Admin), None]);
}

#[test]
fn guest_with_only_a_password_cannot_enter_if_either_side_requires_a_second_factor() {
    let require = || Command::ChangeSecondFactor(SecondFactorChange::Require(true));
    for rule in [require(), require().in_tenant("acme")] {
        let mut bench = bench();
        bench.run(put_user("ann", Role::Viewer));
        bench.run(put_user(&guest_name("ann"), Role::Admin).in_tenant("acme"));
        bench.run(Command::SetPassword { name: "ann".into(), hash: "$h".into(), keep: None });
        bench.run(add_token(1, TokenKind::Session, "ann"));
        assert!(bench.log.authenticate_in(Some("acme"), &TokenId([1; 32]), NOW).is_some());

        bench.run(rule);
        assert_eq!(bench.log.authenticate_in(Some("acme"), &TokenId([1; 32]), NOW), None);
    }
}

#[test]
fn locked_guest_with_a_shortened_id_is_disabled() {
    let user = format!("{}~3fa92b01c770d4e5", "x".repeat(40));
    let name = guest_name(&user);
    let lock = Command::PutUser { name, role: Role::Viewer, locked: true, now: NOW };
    let mut bench = bench();
    bench.run(lock.in_tenant("acme"));

    assert!(bench.log.is_disabled_in("acme", "renamed~3fa92b01c770d4e5"));
    assert!(!bench.log.is_disabled_in("acme", "other~0fa92b01c770d4e5"));
}
