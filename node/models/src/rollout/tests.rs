//! Tests rollouts with full members in one process. Each scores events directly with the engine,
//! using its model host as its actors would.

use super::*;
use actors::detection::current::Current as _;
use cluster::fabric::Identity;
use cluster::testing::{MemberSpec, TestMember, TestNetwork};
use detection::calibration::Calibrator;
use detection::engine::Engine;
use detection::features::{Limits, Surroundings};
use detection::rules::RuleSet;
use host::SystemClock;
use pipeline::adapters::documents::{Documents, RULES, folder, pack};
use pipeline::rules::Rules;
use pipeline::testing::{flows, trained};
use regions::control_log::{Command, Reply, Stage};
use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep};

const LONG: Duration = Duration::from_secs(60);

/// Returns the same models, calibrated so that every score looks anomalous. The result passes all
/// of a bundle's checks and self-tests.
fn poisoned(bundle: &Bundle) -> Bundle {
    let low: Vec<f32> = (0..100).map(|n| -1e6 + n as f32).collect();
    let mut classes = bundle.classes.clone();
    for models in classes.values_mut() {
        for (.., calibrator) in &mut models.models {
            *calibrator = Calibrator::fit(&low).unwrap();
        }
    }
    Bundle::new(2, bundle.seed, "poison", classes).unwrap()
}

struct World {
    net: TestNetwork,
    folder: tempfile::TempDir,
}

/// Returns rules that are loaded directly from the rules document.
fn rules(data: &Path) -> Rules {
    let path = folder(data).join(RULES);
    let load = move || {
        let text = std::fs::read_to_string(&path).unwrap_or_default();
        let (rules, problems) = RuleSet::load(false, &[("given".into(), text)]);
        problems.first().map_or(Ok(Arc::new(rules)), |problem| Err(problem.reason.clone()))
    };
    Rules::read(Box::new(load)).unwrap()
}

struct Node {
    rules: Arc<Rules>,
    running: TestMember,
    rollout: Arc<Rollout>,
    host: ModelHost,
    tasks: Vec<JoinHandle<()>>,
    /// The IDs of the bundles that produced verdicts since the last check.
    judged_by: Arc<Mutex<BTreeSet<u64>>>,
}

/// Accepts any document of a notification channel.
struct AnyChannel;

impl DocumentOwner for AnyChannel {
    fn owns(&self, name: &str) -> bool {
        is_private(name)
    }

    fn prepare<'a>(self: Arc<Self>, _: &'a str, _: &'a [u8]) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async { Ok(()) })
    }
}

impl World {
    fn new() -> Self {
        Self { net: TestNetwork::default(), folder: tempfile::tempdir().unwrap() }
    }

    fn operator(&self) -> Arc<Fabric> {
        self.net.connect(&Identity::operator("acme", "me").unwrap())
    }

    /// Starts a node. Its region is the first part of its name, and the first node is the only
    /// voter.
    async fn start(&self, name: &str, id: Option<u64>, incarnation: u64, seed: &str) -> Node {
        let path = self.folder.path().join(name);
        std::fs::create_dir_all(&path).unwrap();
        let rollout = Arc::new(Rollout::default());
        let spec = MemberSpec { name, id, incarnation, seed };
        let running = self.net.start(spec, &path, rollout.clone()).await;
        running.services.register(&rollout);
        let (me, view) = (running.member.me().clone(), running.member.view());
        let (host, budget) = (ModelHost::new(None), Budget::PerMillion(10.0));
        let rules = Arc::new(rules(&path));
        let store = Arc::new(Store::open(&path.join("events.redb")).unwrap());
        let watch = rollout.begin(Needs {
            store: Arc::clone(&store),
            fabric: Arc::clone(&running.fabric),
            view,
            me: me.clone(),
            host: host.clone(),
            budget,
            given: Given::new(Documents::open(&path), Arc::clone(&rules)),
            document_owners: vec![Arc::new(AnyChannel)],
            clock: Arc::new(SystemClock::start()),
            losses: Default::default(),
        });
        let judged_by = Arc::new(Mutex::default());
        let judging = judge(me.id, host.clone(), watch, Arc::clone(&judged_by));
        let service = Arc::clone(&rollout);
        let tasks =
            vec![tokio::spawn(judging), tokio::spawn(async move { drop(service.run().await) })];
        Node { rules, running, rollout, host, tasks, judged_by }
    }
}

/// Scores benign batches continuously with the host's current bundle.
async fn judge(
    seed: u64,
    host: ModelHost,
    watch: Arc<dyn Watch>,
    judged_by: Arc<Mutex<BTreeSet<u64>>>,
) {
    let (rules, _) = RuleSet::load(false, &[]);
    let budget = Budget::PerMillion(10.0);
    let mut engine = Engine::new(Limits::per_shard(1), Arc::new(rules), budget);
    let mut around = Surroundings::default();
    for sequence in 0.. {
        for batch in flows(100 * sequence + seed, 100) {
            let batch = Arc::new(batch);
            let near = around.observe(&batch);
            let bundle = host.bundle_for(sequence, false);
            let rows = (0..batch.events.len() as u32).collect();
            let (features, verdicts, _) = engine.process(&batch, rows, &near, bundle);
            lock(&judged_by).extend(verdicts.iter().map(|v| v.bundle));
            watch.decided(&Arc::new(features), &verdicts, Duration::from_millis(5));
        }
        sleep(Duration::from_millis(50)).await;
    }
}

impl Node {
    fn standing(&self) -> message::Standing {
        self.rollout.core.get().unwrap().standing().unwrap()
    }

    /// Returns the nodes known to be ready for a bundle; empty if the bundle is unknown.
    fn ready(&self, version: u64) -> BTreeMap<u64, String> {
        self.standing().bundles.remove(&version).map(|b| b.ready).unwrap_or_default()
    }

    fn stage(&self, version: u64) -> Option<Stage> {
        self.running.member.read(|log| log.bundles().all().get(&version).map(|b| b.stage.clone())).1
    }

    async fn done(&self, command: Command) {
        let reply = self.running.member.propose(command).await.unwrap();
        assert_eq!(reply.refusal(), None);
    }

    /// Takes the IDs of the bundles that produced verdicts since the last call.
    fn judged_by(&self) -> BTreeSet<u64> {
        std::mem::take(&mut *lock(&self.judged_by))
    }

    async fn end(self) {
        for task in &self.tasks {
            task.abort();
        }
        for task in self.tasks {
            let _ = task.await;
        }
        self.running.member.shutdown().await.unwrap();
    }
}

async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let since = Instant::now();
    while !holds() {
        assert!(since.elapsed() < LONG, "not within {LONG:?}: {what}");
        sleep(Duration::from_millis(10)).await;
    }
}

fn shadow(version: u64) -> Command {
    Command::ShadowBundle { version, evidence: "test".into() }
}

fn canary(version: u64, region: &str) -> Command {
    Command::CanaryBundle { version, region: region.into(), evidence: "test".into() }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_good_bundle_reaches_all_and_poison_stays_in_its_region_and_goes() {
    let world = World::new();
    let eu = world.start("eu-1", Some(1), 1, "").await;
    let us = world.start("us-1", None, 1, "eu-1").await;
    let ap = world.start("ap-1", None, 1, "eu-1").await;
    let good = trained(1);
    let bytes = good.encode().unwrap();
    let operator = world.operator();
    // Upload to a node that is not the leader.
    let version = asking::register(&operator, "us-1", &bytes, false).await.unwrap();
    eu.done(shadow(version)).await;
    let all = [&eu, &us, &ap];
    until("all are ready", || eu.ready(version).len() == 3).await;
    assert!(all.iter().all(|n| n.judged_by() == [0].into()), "nobody uses it yet");
    eu.done(canary(version, "eu")).await;
    until("eu uses it", || eu.judged_by() == [good.id()].into()).await;
    assert!(us.judged_by().union(&ap.judged_by()).all(|id| *id == 0));
    let expected_epoch = 0;
    let evidence = "test".into();
    eu.done(Command::ActivateBundle { version, expected_epoch, evidence }).await;
    until("all use it", || all.iter().all(|n| n.judged_by() == [good.id()].into())).await;
    assert!(!all.iter().any(|n| n.host.own().is_some()), "it is assigned, not learnt");

    // A poisoned bundle passes every static check and is only caught by its output.
    let poison = poisoned(&good);
    let version2 =
        asking::register(&operator, "ap-1", &poison.encode().unwrap(), false).await.unwrap();
    assert_ne!(version, version2);
    // Promote it to canary before shadow mode has any result.
    eu.done(shadow(version2)).await;
    until("ap is ready or it is over", || {
        ap.ready(version2).contains_key(&ap.standing().node)
            || eu.stage(version2) == Some(Stage::RolledBack)
    })
    .await;
    let _ = eu.running.member.propose(canary(version2, "ap")).await.unwrap();
    until("it is taken back", || eu.stage(version2) == Some(Stage::RolledBack)).await;
    until("all use the good one", || all.iter().all(|n| n.judged_by() == [good.id()].into())).await;
    let steps = eu.running.member.read(|log| log.bundles().all()[&version2].steps.clone()).1;
    let (.., why) = steps.last().unwrap();
    // Either shadow scoring or the comparison with other regions may catch it first.
    assert!(why.contains("new alarms") || why.contains("more alarms than"), "{why}");
    assert_eq!(eu.running.member.read(|log| log.bundles().active()).1, Some(version));
    for node in [eu, us, ap] {
        node.end().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn poison_that_is_in_use_in_its_region_is_contained_there() {
    let world = World::new();
    let eu = world.start("eu-1", Some(1), 1, "").await;
    let us = world.start("us-1", None, 1, "eu-1").await;
    let (good, operator) = (trained(1), world.operator());
    let poison = poisoned(&good);
    let bytes = poison.encode().unwrap();
    let version = asking::register(&operator, "eu-1", &bytes, false).await.unwrap();
    // Stop scoring until it is in use, so that only the canary can catch it.
    us.tasks[0].abort();
    eu.tasks[0].abort();
    sleep(Duration::from_millis(50)).await;
    eu.done(shadow(version)).await;
    let node = us.standing().node;
    until("us is ready", || eu.ready(version).contains_key(&node)).await;
    eu.done(canary(version, "us")).await;
    until("us uses it", || us.standing().uses == Some(version)).await;
    let (us_judged, eu_judged) = (Arc::new(Mutex::default()), Arc::new(Mutex::default()));
    let watch = |n: &Node| Arc::clone(&n.rollout.core.get().unwrap().shadowing);
    let us_judging = tokio::spawn(judge(8, us.host.clone(), watch(&us), Arc::clone(&us_judged)));
    let eu_judging = tokio::spawn(judge(9, eu.host.clone(), watch(&eu), Arc::clone(&eu_judged)));
    let began = Instant::now();
    until("it is taken back", || us.stage(version) == Some(Stage::RolledBack)).await;
    assert!(began.elapsed() < Duration::from_secs(30));
    assert!(lock(&us_judged).contains(&poison.id()), "it was in use");
    until("us uses what it had", || us.standing().uses.is_none()).await;
    lock(&us_judged).clear();
    until("us judges without it", || !lock(&us_judged).is_empty()).await;
    assert!(!lock(&us_judged).contains(&poison.id()));
    assert_eq!(*lock(&eu_judged), BTreeSet::from([0]), "it never left its region");
    us_judging.abort();
    eu_judging.abort();
    for node in [eu, us] {
        node.end().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn all_nodes_use_the_rules_that_they_were_given() {
    let world = World::new();
    let eu = world.start("eu-1", Some(1), 1, "").await;
    let us = world.start("us-1", None, 1, "eu-1").await;
    let (operator, id) = (world.operator(), us.standing().node);
    let give = async |known, text: &str| {
        asking::give(&operator, "us-1", (RULES, known), &pack(text.as_bytes())).await
    };
    let version =
        || eu.running.member.read(|log| log.documents().all().get(RULES).map(|d| d.version)).1;
    let titles = |node: &Node| -> Vec<String> {
        node.rules.now().rules().map(|rule| rule.title.to_owned()).collect()
    };
    let rule = |title: &str| {
        format!(
            "title: {title}\nlogsource: {{product: windows}}\n\
             detection: {{a: {{b: c}}, condition: a}}"
        )
    };
    give(None, &rule("First")).await.unwrap();
    until("both use it", || titles(&eu) == ["First"] && titles(&us) == ["First"]).await;
    let overtaken = give(None, &rule("Second")).await.unwrap_err();
    assert!(overtaken.to_string().contains("changed in between"), "{overtaken}");
    us.end().await;
    give(version(), &rule("Second")).await.unwrap_err();
    asking::give(&operator, "eu-1", (RULES, version()), &pack(rule("Second").as_bytes()))
        .await
        .unwrap();
    until("eu uses it", || titles(&eu) == ["Second"]).await;
    let us = world.start("us-1", Some(id), 2, "eu-1").await;
    until("us uses it, too", || titles(&us) == ["Second"]).await;
    // An invalid document is rejected. One that is committed anyway changes nothing and is
    // reported.
    let bad = pack(b"title: No rule");
    asking::give(&operator, "eu-1", (RULES, version()), &bad).await.unwrap_err();
    assert_eq!(titles(&eu), ["Second"]);
    let hash = Some(*blake3::hash(&bad).as_bytes());
    eu.rollout.core.get().unwrap().put(bad).await.unwrap();
    let (name, expected) = (RULES.into(), version());
    eu.done(Command::PutDocument { name, expected, hash, by: "me".into() }).await;
    let problem = |node: &Node| match node.rollout.core.get().unwrap().documents().unwrap() {
        ModelResponse::Documents(all) => all[RULES].problem.is_some(),
        other => panic!("{other:?}"),
    };
    until("both say so", || problem(&eu) && problem(&us)).await;
    assert_eq!(titles(&us), ["Second"]);
    // It does not prevent a restart.
    us.end().await;
    let us = world.start("us-1", Some(id), 3, "eu-1").await;
    until("it says so again", || problem(&us)).await;
    let (name, expected) = (RULES.into(), version());
    eu.done(Command::PutDocument { name, expected, hash: None, by: "me".into() }).await;
    until("both have none", || titles(&eu).is_empty() && titles(&us).is_empty()).await;
    for node in [eu, us] {
        node.end().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_secret_in_a_target_goes_with_it() {
    let world = World::new();
    let eu = world.start("eu-1", Some(1), 1, "").await;
    let (operator, name) = (world.operator(), "notify/soc.json");
    let packed = |key: &str| pack(key.as_bytes());
    let blob = |packed: &[u8]| {
        let store = &eu.rollout.core.get().unwrap().needs.store;
        store.view().unwrap().blob(*blake3::hash(packed).as_bytes()).unwrap()
    };
    let version =
        || eu.running.member.read(|log| log.documents().all().get(name).map(|d| d.version)).1;
    let [first, refused, second] = ["first", "refused", "second"].map(packed);
    asking::give(&operator, "eu-1", (name, None), &first).await.unwrap();
    until("it is here", || {
        Documents::open(&world.folder.path().join("eu-1")).private().count() == 1
    })
    .await;
    assert!(blob(&first).is_some());
    asking::give(&operator, "eu-1", (name, None), &refused).await.unwrap_err();
    asking::give(&operator, "eu-1", (name, version()), &second).await.unwrap();
    until("the others are gone", || blob(&first).is_none() && blob(&refused).is_none()).await;
    assert!(blob(&second).is_some());
    let (name, expected) = (name.into(), version());
    eu.done(Command::PutDocument { name, expected, hash: None, by: "me".into() }).await;
    until("the second is gone", || blob(&second).is_none()).await;
    eu.end().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn who_was_away_catches_up_and_who_cannot_get_it_is_shown() {
    let world = World::new();
    let eu = world.start("eu-1", Some(1), 1, "").await;
    let us = world.start("us-1", None, 1, "eu-1").await;
    let id = us.standing().node;
    us.end().await;
    let (good, operator) = (trained(1), world.operator());
    let bytes = good.encode().unwrap();
    let version = asking::register(&operator, "eu-1", &bytes, false).await.unwrap();
    eu.done(shadow(version)).await;
    until("eu is ready", || !eu.ready(version).is_empty()).await;
    eu.done(canary(version, "eu")).await;
    let evidence = "test".into();
    eu.done(Command::ActivateBundle { version, expected_epoch: 0, evidence }).await;
    // The node missed the whole rollout and catches up by itself.
    let us = world.start("us-1", Some(id), 2, "eu-1").await;
    until("us uses it", || us.judged_by() == [good.id()].into()).await;
    // After another restart, the bundle is on its own disk.
    us.end().await;
    let us = world.start("us-1", Some(id), 3, "eu-1").await;
    until("us uses it again", || us.judged_by() == [good.id()].into()).await;
    // If no node has a bundle, all keep their current one and report it as missing.
    let unknown = Command::RegisterBundle { hash: [7; 32], evidence: "test".into() };
    let Reply::Version(lost) = eu.running.member.propose(unknown).await.unwrap() else { panic!() };
    eu.done(shadow(lost)).await;
    let missing = |n: &Node| n.standing().held.get(&lost).is_some_and(|h| h.contains("missing"));
    until("it is shown", || missing(&eu) && missing(&us)).await;
    let refused = eu.running.member.propose(canary(lost, "eu")).await.unwrap();
    assert!(refused.refusal().is_some(), "no node is ready with it");
    assert_eq!((eu.standing().uses, us.standing().uses), (Some(version), Some(version)));
    // Reading models requires write permission, and an invalid bundle is rejected.
    let ask = message::ModelRequest::Has(*blake3::hash(&bytes).as_bytes());
    let analyst = Identity::operator_as("acme", "you", regions::roles::Role::Analyst).unwrap();
    assert!(asking::ask(&world.net.connect(&analyst), "eu-1", &ask, &[]).await.is_err());
    assert!(asking::ask(&operator, "eu-1", &ask, &[]).await.is_ok());
    let bad = asking::register(&operator, "eu-1", b"no bundle", false).await.unwrap_err();
    assert!(bad.to_string().contains("does not pass its test"), "{bad}");
    let playbook = br#"{"type": "playbook", "spec_version": "cacao-2.0", "name": "isolate",
        "id": "playbook--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ab",
        "created_by": "identity--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ac",
        "created": "2026-01-05T08:00:00.000Z", "modified": "2026-01-05T08:00:00.000Z",
        "workflow_start": "start--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ad",
        "workflow": {"start--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ad": {"type": "start"}}}"#;
    for _ in 0..2 {
        let published = asking::publish(&operator, "us-1", playbook).await.unwrap();
        assert_eq!(published, ("isolate".to_owned(), 1));
    }
    let hash = *blake3::hash(playbook).as_bytes();
    let blobs = &eu.rollout.core.get().unwrap().blobs;
    let since = Instant::now();
    while blobs.get(hash).await.unwrap().is_none() {
        assert!(since.elapsed() < LONG, "eu does not pull the playbook");
        sleep(Duration::from_millis(20)).await;
    }
    for node in [eu, us] {
        node.end().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unusable_bundle_raises_a_warning() {
    let world = World::new();
    let eu = world.start("eu-1", Some(1), 1, "").await;
    // The blob bypasses the upload check, like a bundle in the format of a newer release.
    let bytes = b"no bundle".to_vec();
    let hash = *blake3::hash(&bytes).as_bytes();
    let register = Command::RegisterBundle { hash, evidence: "test".into() };
    let Reply::Version(version) = eu.running.member.propose(register).await.unwrap() else {
        panic!()
    };
    eu.rollout.core.get().unwrap().put(bytes).await.unwrap();
    eu.done(shadow(version)).await;
    let expected = format!("cannot use model bundle {version}");
    until("it warns", || eu.rollout.warnings().concat().contains(&expected)).await;
    eu.end().await;
}
