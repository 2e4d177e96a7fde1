//! Tests rollouts with full members in one process. Each scores events directly with the engine,
//! using its model host as its actors would.

use super::signatures::Provenance::Unsigned;
use super::*;
use actors::detection::provider::ValueProvider as _;
use cluster::testing::{MemberSpec, TestMember, TestNetwork};
use cluster::transport::Identity;
use coordination::control_log::{BundleStage, Command, CommandReply};
use detection::engine::{Pipeline, ProcessedBatch};
use host::SystemClock;
use models::calibration::Calibrator;
use pipeline::adapters::documents::{
    DocumentRejection, DocumentStore, RULES, compress, documents_dir,
};
use pipeline::rules::{LoadError, ReloadableRules};
use pipeline::testing::{flows, trained};
use rules::RuleSet;
use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;
use tokio::task::{JoinHandle, block_in_place};
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(60);

/// Returns the same models, calibrated so that every score looks anomalous. The result passes all
/// of a bundle's checks and self-tests.
fn poisoned(bundle: &Bundle) -> Bundle {
    let low: Vec<f32> = (0..100).map(|n| -1e6 + n as f32).collect();
    let mut classes = bundle.classes.clone();
    for models in classes.values_mut() {
        for model in &mut models.models {
            model.calibrator = Calibrator::fit(&low).unwrap();
        }
    }
    Bundle::new(2, bundle.seed, "poison", classes).unwrap()
}

struct TestCluster {
    net: TestNetwork,
    dir: tempfile::TempDir,
}

/// Returns rules that are loaded directly from the rules document.
fn rules(data: &Path) -> ReloadableRules {
    let path = documents_dir(data).join(RULES);
    let load = move || {
        let text = std::fs::read_to_string(&path).unwrap_or_default();
        let (rules, problems) = RuleSet::load_only(&[("given".into(), text)]);
        problems.first().map_or(Ok(Arc::new(rules)), |problem| {
            Err(LoadError::Content { reason: problem.reason.clone() })
        })
    };
    ReloadableRules::new(Box::new(load)).unwrap()
}

struct TestNode {
    rules: Arc<ReloadableRules>,
    running: TestMember,
    rollout: Arc<Rollout>,
    host: ModelHost,
    tasks: Vec<JoinHandle<()>>,
    /// The IDs of the bundles that produced verdicts since the last check.
    bundles_used: Arc<Mutex<BTreeSet<u64>>>,
}

/// Accepts any document of a notification channel.
struct AnyChannel;

impl DocumentOwner for AnyChannel {
    fn owns(&self, name: &str) -> bool {
        is_private(name)
    }

    fn prepare<'a>(
        self: Arc<Self>,
        _: &'a str,
        _: &'a [u8],
    ) -> BoxFuture<'a, Result<(), DocumentRejection>> {
        Box::pin(async { Ok(()) })
    }
}

impl TestCluster {
    fn new() -> Self {
        Self { net: TestNetwork::default(), dir: tempfile::tempdir().unwrap() }
    }

    fn operator(&self) -> Arc<Transport> {
        self.net.connect(&Identity::operator("acme", "me").unwrap())
    }

    /// Starts a node. Its region is the first part of its name, and the first node is the only
    /// voter.
    async fn start(&self, name: &str, id: Option<u64>, incarnation: u64, seed: &str) -> TestNode {
        let path = self.dir.path().join(name);
        std::fs::create_dir_all(&path).unwrap();
        let rollout = Arc::new(Rollout::default());
        let spec = MemberSpec { name, id, incarnation, seed };
        let running = self.net.start(spec, &path, rollout.clone()).await;
        running.services.register(&rollout);
        let (me, view) = (running.member.me().clone(), running.member.reader());
        let (host, budget) = (ModelHost::new(None), Budget::PerMillion(10.0));
        let rules = Arc::new(rules(&path));
        let store = Arc::new(Store::open(&path.join("events.redb")).unwrap());
        let watch = rollout.init(RolloutDeps {
            store: Arc::clone(&store),
            data: path.clone(),
            transport: Arc::clone(&running.transport),
            view,
            me: me.clone(),
            host: host.clone(),
            budget,
            documents: ClusterDocuments::new(DocumentStore::open(&path), Arc::clone(&rules)),
            document_owners: vec![Arc::new(AnyChannel)],
            content_quota: None,
            clock: Arc::new(SystemClock::start()),
            losses: Default::default(),
        });
        let bundles_used = Arc::new(Mutex::default());
        let scoring = score_forever(me.id, host.clone(), watch, Arc::clone(&bundles_used));
        let tasks = vec![tokio::spawn(scoring), tokio::spawn(supervise(rollout.service()))];
        TestNode { rules, running, rollout, host, tasks, bundles_used }
    }
}

/// Runs a service until the future is dropped.
async fn supervise(service: Service) {
    struct KillOnDrop(ractor::ActorCell);
    impl Drop for KillOnDrop {
        fn drop(&mut self) {
            self.0.kill();
        }
    }
    let clock = Arc::new(SystemClock::start());
    let context = actors::supervise::ActorContext { clock, directory: Default::default(), seed: 1 };
    let policy = pipeline::supervision_tree::CLUSTER_POLICY;
    let root = actors::supervise::spawn_root("node", policy, vec![service.child()], context);
    let _root = KillOnDrop(root.await.unwrap().0.get_cell());
    std::future::pending().await
}

/// Scores benign batches continuously with the host's current bundle.
async fn score_forever(
    seed: u64,
    host: ModelHost,
    watch: Arc<dyn VerdictObserver>,
    bundles_used: Arc<Mutex<BTreeSet<u64>>>,
) {
    let (rules, _) = RuleSet::load_only(&[]);
    let budget = Budget::PerMillion(10.0);
    let rules = Arc::new(rules);
    for sequence in 0..u64::MAX {
        // No bundle flags a flow that a pipeline has seen often, and there are only 800 kinds.
        let mut pipeline = Pipeline::new(Arc::clone(&rules), budget);
        for batch in flows(100 * sequence + seed, 100) {
            let bundle = host.bundle_for(sequence, false);
            // On a slow machine, scoring would otherwise occupy the threads that send the reports.
            let ProcessedBatch { features, verdicts, .. } =
                block_in_place(|| pipeline.process(batch, bundle));
            lock(&bundles_used).extend(verdicts.iter().map(|v| v.bundle));
            watch.on_verdicts(&Arc::new(features), &verdicts, Duration::from_millis(5));
        }
        sleep(Duration::from_millis(50)).await;
    }
}

impl TestNode {
    fn status(&self) -> message::RolloutStatus {
        self.rollout.core.get().unwrap().status().unwrap()
    }

    /// Returns the nodes known to be ready for a bundle; empty if the bundle is unknown.
    fn ready(&self, version: u64) -> BTreeMap<u64, String> {
        self.status().bundles.remove(&version).map(|b| b.ready).unwrap_or_default()
    }

    fn stage(&self, version: u64) -> Option<BundleStage> {
        self.running.member.read(|log| log.bundles().all().get(&version).map(|b| b.stage.clone()))
    }

    async fn commit(&self, command: Command) {
        let reply = self.running.member.propose(command).await.unwrap();
        assert_eq!(reply.rejection(), None);
    }

    /// Takes the IDs of the bundles that produced verdicts since the last call.
    fn bundles_used(&self) -> BTreeSet<u64> {
        std::mem::take(&mut *lock(&self.bundles_used))
    }

    async fn shutdown(self) {
        for task in &self.tasks {
            task.abort();
        }
        for task in self.tasks {
            let _ = task.await;
        }
        self.running.member.shutdown().await.unwrap();
    }
}

async fn wait_until(description: &str, mut condition: impl FnMut() -> bool) {
    let since = Instant::now();
    while !condition() {
        assert!(since.elapsed() < TIMEOUT, "not within {TIMEOUT:?}: {description}");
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
async fn good_bundle_activates_and_poisoned_one_rolls_back() {
    let cluster = TestCluster::new();
    let eu = cluster.start("eu-1", Some(1), 1, "").await;
    let us = cluster.start("us-1", None, 1, "eu-1").await;
    let ap = cluster.start("ap-1", None, 1, "eu-1").await;
    let good = trained(1);
    let bytes = good.encode().unwrap();
    let operator = cluster.operator();
    // Upload to a node that is not the leader.
    let version = client::register(&operator, "us-1", &bytes, Unsigned, client::Promotion::Manual)
        .await
        .unwrap();
    eu.commit(shadow(version)).await;
    let all = [&eu, &us, &ap];
    wait_until("all nodes are ready", || eu.ready(version).len() == 3).await;
    assert!(all.iter().all(|n| n.bundles_used() == [0].into()), "no node may use the bundle yet");
    eu.commit(canary(version, "eu")).await;
    wait_until("eu uses the bundle", || eu.bundles_used() == [good.id()].into()).await;
    assert!(us.bundles_used().union(&ap.bundles_used()).all(|id| *id == 0));
    let expected_epoch = 0;
    let evidence = "test".into();
    eu.commit(Command::ActivateBundle { version, expected_epoch, evidence }).await;
    wait_until("all nodes use the bundle", || {
        all.iter().all(|n| n.bundles_used() == [good.id()].into())
    })
    .await;
    assert!(
        !all.iter().any(|n| n.host.local().is_some()),
        "the bundle must be assigned, not trained locally"
    );

    // A poisoned bundle passes every static check and is only caught by its output.
    let poison = poisoned(&good);
    let version2 = client::register(
        &operator,
        "ap-1",
        &poison.encode().unwrap(),
        Unsigned,
        client::Promotion::Manual,
    )
    .await
    .unwrap();
    assert_ne!(version, version2);
    // Promote it to canary before shadow mode has any result.
    eu.commit(shadow(version2)).await;
    wait_until("ap is ready or the rollout has ended", || {
        ap.ready(version2).contains_key(&ap.status().node)
            || eu.stage(version2) == Some(BundleStage::RolledBack)
    })
    .await;
    let _ = eu.running.member.propose(canary(version2, "ap")).await.unwrap();
    wait_until("the bundle is rolled back", || eu.stage(version2) == Some(BundleStage::RolledBack))
        .await;
    wait_until("all nodes use the good bundle", || {
        all.iter().all(|n| n.bundles_used() == [good.id()].into())
    })
    .await;
    let steps = eu.running.member.read(|log| log.bundles().all()[&version2].steps.clone());
    let reason = &steps.last().unwrap().evidence;
    // Either shadow scoring or the comparison with other regions may catch it first.
    assert!(reason.contains("new alerts") || reason.contains("more alerts than"), "{reason}");
    assert_eq!(eu.running.member.read(|log| log.bundles().active()), Some(version));
    for node in [eu, us, ap] {
        node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn poisoned_canary_stays_in_its_region() {
    let cluster = TestCluster::new();
    let eu = cluster.start("eu-1", Some(1), 1, "").await;
    let us = cluster.start("us-1", None, 1, "eu-1").await;
    let (good, operator) = (trained(1), cluster.operator());
    let poison = poisoned(&good);
    let bytes = poison.encode().unwrap();
    let version = client::register(&operator, "eu-1", &bytes, Unsigned, client::Promotion::Manual)
        .await
        .unwrap();
    // Stop scoring until it is in use, so that only the canary can catch it.
    us.tasks[0].abort();
    eu.tasks[0].abort();
    sleep(Duration::from_millis(50)).await;
    eu.commit(shadow(version)).await;
    let node = us.status().node;
    wait_until("us is ready", || eu.ready(version).contains_key(&node)).await;
    eu.commit(canary(version, "us")).await;
    wait_until("us uses the bundle", || us.status().uses == Some(version)).await;
    let (us_bundles, eu_bundles) = (Arc::new(Mutex::default()), Arc::new(Mutex::default()));
    let watch = |n: &TestNode| Arc::clone(&n.rollout.core.get().unwrap().shadow);
    let us_scoring =
        tokio::spawn(score_forever(8, us.host.clone(), watch(&us), Arc::clone(&us_bundles)));
    let eu_scoring =
        tokio::spawn(score_forever(9, eu.host.clone(), watch(&eu), Arc::clone(&eu_bundles)));
    wait_until("the bundle is rolled back", || us.stage(version) == Some(BundleStage::RolledBack))
        .await;
    assert!(lock(&us_bundles).contains(&poison.id()), "the bundle was in use");
    wait_until("us uses its previous models", || us.status().uses.is_none()).await;
    // The first batch that ends may have begun with the bundle.
    for _ in 0..2 {
        lock(&us_bundles).clear();
        wait_until("us scores a batch", || !lock(&us_bundles).is_empty()).await;
    }
    assert!(!lock(&us_bundles).contains(&poison.id()));
    assert_eq!(
        *lock(&eu_bundles),
        BTreeSet::from([0]),
        "the bundle must stay in the canary region"
    );
    us_scoring.abort();
    eu_scoring.abort();
    for node in [eu, us] {
        node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rules_document_is_applied_on_all_nodes() {
    let cluster = TestCluster::new();
    let eu = cluster.start("eu-1", Some(1), 1, "").await;
    let us = cluster.start("us-1", None, 1, "eu-1").await;
    let (operator, id) = (cluster.operator(), us.status().node);
    let put = async |known, text: &str| {
        client::put_document(&operator, "us-1", RULES, known, &compress(text.as_bytes())).await
    };
    let version =
        || eu.running.member.read(|log| log.documents().all().get(RULES).map(|d| d.version));
    let titles = |node: &TestNode| -> Vec<String> {
        node.rules.current().rules().map(|rule| rule.title.to_owned()).collect()
    };
    let rule = |title: &str| {
        format!(
            "title: {title}\nlogsource: {{product: windows}}\n\
             detection: {{a: {{b: c}}, condition: a}}"
        )
    };
    put(None, &rule("First")).await.unwrap();
    wait_until("both nodes load the rule", || titles(&eu) == ["First"] && titles(&us) == ["First"])
        .await;
    let conflict = put(None, &rule("Second")).await.unwrap_err();
    assert!(conflict.to_string().contains("modified concurrently"), "{conflict}");
    us.shutdown().await;
    put(version(), &rule("Second")).await.unwrap_err();
    client::put_document(&operator, "eu-1", RULES, version(), &compress(rule("Second").as_bytes()))
        .await
        .unwrap();
    wait_until("eu loads the new rule", || titles(&eu) == ["Second"]).await;
    let us = cluster.start("us-1", Some(id), 2, "eu-1").await;
    wait_until("us loads the new rule", || titles(&us) == ["Second"]).await;
    // An invalid document is rejected. One that is committed anyway changes nothing and is
    // reported.
    let bad = compress(b"title: No rule");
    client::put_document(&operator, "eu-1", RULES, version(), &bad).await.unwrap_err();
    assert_eq!(titles(&eu), ["Second"]);
    let hash = Some(*blake3::hash(&bad).as_bytes());
    eu.rollout.core.get().unwrap().put_blob(bad).await.unwrap();
    let (name, expected) = (RULES.into(), version());
    eu.commit(Command::PutDocument { name, expected, hash, by: "me".into() }).await;
    let problem = |node: &TestNode| {
        let listed = node.rollout.core.get().unwrap().list_documents();
        match futures_util::FutureExt::now_or_never(listed) {
            // A document that has not arrived yet is also listed with a problem.
            Some(Ok(ModelResponse::Documents(all))) => {
                all[RULES].problem.as_ref().is_some_and(|it| it.contains("'detection'"))
            }
            None => false,
            other => panic!("{other:?}"),
        }
    };
    wait_until("both nodes report the problem", || problem(&eu) && problem(&us)).await;
    assert_eq!(titles(&us), ["Second"]);
    // It does not prevent a restart.
    us.shutdown().await;
    let us = cluster.start("us-1", Some(id), 3, "eu-1").await;
    wait_until("the problem is reported again", || problem(&us)).await;
    let (name, expected) = (RULES.into(), version());
    eu.commit(Command::PutDocument { name, expected, hash: None, by: "me".into() }).await;
    wait_until("both nodes drop the rule", || titles(&eu).is_empty() && titles(&us).is_empty())
        .await;
    for node in [eu, us] {
        node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn channel_secrets_are_deleted_with_the_channel() {
    let cluster = TestCluster::new();
    let eu = cluster.start("eu-1", Some(1), 1, "").await;
    let (operator, name) = (cluster.operator(), "notify/soc.json");
    let compressed = |key: &str| compress(key.as_bytes());
    let blob = |compressed: &[u8]| {
        let store = &eu.rollout.core.get().unwrap().deps.store;
        store.view().unwrap().blob(*blake3::hash(compressed).as_bytes()).unwrap()
    };
    let version =
        || eu.running.member.read(|log| log.documents().all().get(name).map(|d| d.version));
    let [first, refused, second] = ["first", "refused", "second"].map(compressed);
    client::put_document(&operator, "eu-1", name, None, &first).await.unwrap();
    wait_until("the blob is stored", || {
        DocumentStore::open(&cluster.dir.path().join("eu-1")).private_hashes().count() == 1
    })
    .await;
    assert!(blob(&first).is_some());
    client::put_document(&operator, "eu-1", name, None, &refused).await.unwrap_err();
    client::put_document(&operator, "eu-1", name, version(), &second).await.unwrap();
    wait_until("the other blobs are removed", || {
        blob(&first).is_none() && blob(&refused).is_none()
    })
    .await;
    assert!(blob(&second).is_some());
    let (name, expected) = (name.into(), version());
    eu.commit(Command::PutDocument { name, expected, hash: None, by: "me".into() }).await;
    wait_until("the second blob is removed", || blob(&second).is_none()).await;
    eu.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn restarted_node_catches_up_and_missing_bundle_is_reported() {
    let cluster = TestCluster::new();
    let eu = cluster.start("eu-1", Some(1), 1, "").await;
    let us = cluster.start("us-1", None, 1, "eu-1").await;
    let id = us.status().node;
    us.shutdown().await;
    let (good, operator) = (trained(1), cluster.operator());
    let bytes = good.encode().unwrap();
    let version = client::register(&operator, "eu-1", &bytes, Unsigned, client::Promotion::Manual)
        .await
        .unwrap();
    eu.commit(shadow(version)).await;
    wait_until("eu is ready", || !eu.ready(version).is_empty()).await;
    eu.commit(canary(version, "eu")).await;
    let evidence = "test".into();
    eu.commit(Command::ActivateBundle { version, expected_epoch: 0, evidence }).await;
    // The node missed the whole rollout and catches up by itself.
    let us = cluster.start("us-1", Some(id), 2, "eu-1").await;
    wait_until("us uses the bundle", || us.bundles_used() == [good.id()].into()).await;
    // After another restart, the bundle is on its own disk.
    us.shutdown().await;
    let us = cluster.start("us-1", Some(id), 3, "eu-1").await;
    wait_until("us uses the bundle again", || us.bundles_used() == [good.id()].into()).await;
    // If no node has a bundle, all keep their current one and report it as missing.
    eu.rollout.core.get().unwrap().commit_signature([7; 32], Unsigned).await.unwrap();
    let unknown = Command::RegisterBundle { hash: [7; 32], evidence: "test".into() };
    let CommandReply::Version(lost) = eu.running.member.propose(unknown).await.unwrap() else {
        panic!()
    };
    eu.commit(shadow(lost)).await;
    let missing = |n: &TestNode| {
        matches!(n.status().local_state.get(&lost), Some(message::LocalBundleState::Missing { .. }))
    };
    wait_until("the status shows the problem", || missing(&eu) && missing(&us)).await;
    let refused = eu.running.member.propose(canary(lost, "eu")).await.unwrap();
    assert!(refused.rejection().is_some(), "no node may report the bundle as ready");
    assert_eq!((eu.status().uses, us.status().uses), (Some(version), Some(version)));
    // Reading models requires write permission, and an invalid bundle is rejected.
    let request = message::ModelRequest::Has(*blake3::hash(&bytes).as_bytes());
    let analyst = Identity::operator_as("acme", "you", coordination::roles::Role::Analyst).unwrap();
    assert!(client::call(&cluster.net.connect(&analyst), "eu-1", &request, &[]).await.is_err());
    assert!(client::call(&operator, "eu-1", &request, &[]).await.is_ok());
    let bad =
        client::register(&operator, "eu-1", b"no bundle", Unsigned, client::Promotion::Manual)
            .await
            .unwrap_err();
    assert!(bad.to_string().contains("failed its self-test"), "{bad}");
    let playbook = br#"{"type": "playbook", "spec_version": "cacao-2.0", "name": "isolate",
        "id": "playbook--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ab",
        "created_by": "identity--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ac",
        "created": "2026-01-05T08:00:00.000Z", "modified": "2026-01-05T08:00:00.000Z",
        "workflow_start": "start--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ad",
        "workflow": {
            "start--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ad": {"type": "start",
                "on_completion": "end--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ae"},
            "end--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ae": {"type": "end"}}}"#;
    for _ in 0..2 {
        let published = client::publish(&operator, "us-1", playbook).await.unwrap();
        assert_eq!(published, ("isolate".to_owned(), 1));
    }
    let hash = *blake3::hash(playbook).as_bytes();
    let blobs = &eu.rollout.core.get().unwrap().blobs;
    let since = Instant::now();
    while blobs.get(hash).await.unwrap().is_none() {
        assert!(since.elapsed() < TIMEOUT, "eu does not pull the playbook");
        sleep(Duration::from_millis(20)).await;
    }
    for node in [eu, us] {
        node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unusable_bundle_raises_a_warning() {
    let cluster = TestCluster::new();
    let eu = cluster.start("eu-1", Some(1), 1, "").await;
    // The blob bypasses the upload check, like a bundle in the format of a newer release.
    let bytes = b"no bundle".to_vec();
    let hash = *blake3::hash(&bytes).as_bytes();
    let register = Command::RegisterBundle { hash, evidence: "test".into() };
    let CommandReply::Version(version) = eu.running.member.propose(register).await.unwrap() else {
        panic!()
    };
    eu.rollout.core.get().unwrap().put_blob(bytes).await.unwrap();
    eu.commit(shadow(version)).await;
    let expected = format!("cannot use model bundle {version}");
    wait_until("the node warns", || eu.rollout.warnings().concat().contains(&expected)).await;
    eu.shutdown().await;
}
