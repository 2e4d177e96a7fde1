use super::*;
use crate::actions::SshLogin;
use crate::actions::tests::{TempDir, key, run, run_to_end, succeeded};

impl Accounts {
    /// Returns whether the action request still holds a lock on the account.
    fn probe(&self, key: &ActionKey, account: &str, replies: &[IoReply]) -> Progress<bool> {
        match self.place.classify_replies(replies).last().map(parse_state) {
            None => Progress::Request(self.run("look", key, account, false)),
            Some(Ok(observed)) => Progress::Done(observed.is_owner && observed.is_locked),
            Some(Err(reason)) => Progress::Unknown(reason),
        }
    }
}

/// A copy of the machine's `/etc` with two extra accounts. Test programs run in their own mount
/// namespace and see the copy instead of the real accounts.
struct Machine(TempDir);

/// Wrapper script that mounts the copy. Its first argument is the directory.
const MOUNT_WRAPPER: &str = r#"mount --bind "$0/etc" /etc && exec "$@""#;

impl Machine {
    fn new() -> Self {
        let machine = Self(TempDir::new());
        let copy = run(&["cp", "-a", "/etc", &machine.0.path("etc")].map(String::from), "");
        let add = "useradd anna && echo anna:secret | chpasswd && useradd -e 2030-05-06 bert && \
                   flock --version && chage -i -l anna";
        let add = run(&machine.argv(&["sh", "-c", add]), "");
        let error = copy.error().or(add.error());
        assert_eq!(error, None, "cannot create accounts in a copy of /etc");
        machine
    }

    fn argv(&self, argv: &[&str]) -> Vec<String> {
        let within = ["unshare", "-m", "sh", "-c", MOUNT_WRAPPER, self.0.root()];
        within.iter().chain(argv).map(|word| (*word).to_owned()).collect()
    }

    fn accounts(&self) -> Accounts {
        Accounts { place: ExecutionHost::Here, program: self.argv(&[]), dir: self.0.path("locks") }
    }

    fn perform(&self, request: &IoRequest) -> IoReply {
        let IoRequest::Program { argv, input, .. } = request else {
            panic!("unexpected request: {request}")
        };
        // Never touch the real accounts.
        assert_eq!(argv[..6], self.argv(&[]));
        run(argv, input)
    }

    fn lock(&self, word: &str, account: &str) -> Progress<()> {
        let lock = |replies: &[IoReply]| self.accounts().lock(&key(word), account, replies);
        run_to_end(lock, |request| self.perform(request))
    }

    fn unlock(&self, word: &str, account: &str) -> Progress<()> {
        let unlock = |replies: &[IoReply]| self.accounts().unlock(&key(word), account, replies);
        run_to_end(unlock, |request| self.perform(request))
    }

    fn is_locked_by(&self, word: &str, account: &str) -> bool {
        let probe = |replies: &[IoReply]| self.accounts().probe(&key(word), account, replies);
        run_to_end(probe, |request| self.perform(request)) == Progress::Done(true)
    }

    /// Returns the account's shadow entry.
    fn entry(&self, account: &str) -> String {
        run(&self.argv(&["getent", "shadow", account]), "").text().to_owned()
    }
}

#[test]
#[ignore = "needs root and passwd"]
fn account_stays_locked_until_last_owner_unlocks() {
    let machine = Machine::new();
    for account in ["anna", "bert"] {
        let before = machine.entry(account);
        assert_eq!(machine.lock("first", account), Progress::Done(()));
        assert_eq!(machine.lock("second", account), Progress::Done(()));
        let locked = machine.entry(account);
        assert!(locked.starts_with(&format!("{account}:!")) && locked.ends_with(":1:\n"));
        assert_eq!(machine.unlock("first", account), Progress::Done(()));
        assert!(!machine.is_locked_by("first", account));
        assert!(machine.is_locked_by("second", account));
        assert_eq!(machine.entry(account), locked);
        assert_eq!(machine.unlock("second", account), Progress::Done(()));
        assert_eq!(machine.unlock("second", account), Progress::Done(()));
        assert_eq!(machine.entry(account), before);
    }
}

#[test]
#[ignore = "needs root and passwd"]
fn interrupted_lock_is_completed_and_reversible() {
    let machine = Machine::new();
    let before = machine.entry("anna");
    // The owner file exists, but the account is not locked yet.
    assert_eq!(machine.lock("one", "anna"), Progress::Done(()));
    assert_eq!(run(&machine.argv(&["usermod", "-U", "-e", "", "anna"]), "").error(), None);
    assert!(!machine.is_locked_by("one", "anna"));
    assert_eq!(machine.lock("one", "anna"), Progress::Done(()));
    assert!(machine.is_locked_by("one", "anna"));
    assert_eq!(machine.unlock("one", "anna"), Progress::Done(()));
    assert_eq!(machine.entry("anna"), before);
}

#[test]
#[ignore = "needs root and passwd"]
fn hostile_account_name_is_not_interpreted() {
    let machine = Machine::new();
    for name in ["$(touch x)", "a; rm b", "-D", "0", "", "anna bert", "anna\nbert"] {
        let next = machine.lock("one", name);
        assert!(matches!(next, Progress::Failed(_)), "{name:?}: {next:?}");
    }
}

#[test]
fn ssh_preserves_arguments() {
    let host = "files.example".to_owned();
    let place = ExecutionHost::Ssh(SshLogin { host, port: None, user: None, identity: None });
    let accounts = Accounts { place, ..Accounts::default() };
    let Progress::Request(IoRequest::Ssh { line, mutates: false, .. }) =
        accounts.lock(&key("one"), "a; rm 'b'", &[])
    else {
        panic!("expected a request")
    };
    // Make the remote shell print its arguments.
    let shown = run(&["sh".into(), "-c".into(), line.replacen("sh -c", "printf '%s\\0'", 1)], "");
    assert!(shown.text().ends_with("\0a; rm 'b'\0"), "{shown:?}");
    assert!(matches!(accounts.lock(&key("one"), "a", &[succeeded("?")]), Progress::Failed(_)));
}
