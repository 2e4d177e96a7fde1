//! Scenarios in a mock VPC. They share one moto server because it takes seconds to start.

use super::cloud::Cloud;
use super::*;
use crate::actions::{ActionExecution, ExecutionMode, ExecutionStep, IoReply, IoRequest};
use crate::safety::EffectBudget;

const DONE: Progress<()> = Progress::Done(());

impl Cloud {
    /// Uses a narrow range of rule numbers, so that requests collide.
    fn site(&self) -> SiteConfig {
        let (group, acl) = (&self.quarantine, &self.acl);
        site(&json!({ "quarantine_group": group, "network_acl": acl, "rules": [10, 11] }))
    }

    fn task(&self, word: &str, content: &Value) -> ActuatorTask {
        task(&self.site(), word, content)
    }

    fn act_by(
        &self,
        task: &ActuatorTask,
        perform: impl FnMut(&IoRequest) -> IoReply,
    ) -> Progress<()> {
        run_to_end(|r| task.apply(&self.site().policy(), false, NOW, r), perform).map(|_| ())
    }

    fn act(&self, task: &ActuatorTask) {
        assert_eq!(self.act_by(task, |request| self.moto.perform(request)), DONE);
    }

    fn undo(&self, task: &ActuatorTask) {
        assert_eq!(run_to_end(|r| task.undo(None, r), |request| self.moto.perform(request)), DONE);
    }

    fn is_active(&self, task: &ActuatorTask) -> bool {
        run_to_end(|r| task.probe(r), |request| self.moto.perform(request)) == Progress::Done(true)
    }

    /// Returns a request handler that runs `hook` just before the first request that contains
    /// `pattern`.
    fn before(&self, pattern: &str, hook: impl FnOnce()) -> impl FnMut(&IoRequest) -> IoReply {
        let mut hook = Some(hook);
        move |request| {
            if let Some(hook) = hook.take_if(|_| request.to_string().contains(pattern)) {
                hook();
            }
            self.moto.perform(request)
        }
    }

    /// Returns the outcome of a dry run.
    fn dry_run(&self, site: &SiteConfig, content: &Value) -> ExecutionStep {
        let mut execution = ActionExecution::new(
            "p",
            &action_request("dry", content),
            ExecutionMode::DryRun,
            site,
            NOW,
        )
        .unwrap();
        let mut reply = None;
        loop {
            match execution.step(reply, site, &mut EffectBudget::default(), NOW) {
                ExecutionStep::Request(request) if !request.is_mutating() => {
                    reply = Some(self.moto.perform(&request))
                }
                end => return end,
            }
        }
    }

    fn assert_rejected(&self, site: &SiteConfig, content: &Value, pattern: &str) {
        let end = self.dry_run(site, content);
        assert!(
            matches!(&end, ExecutionStep::Failed(reason) if reason.contains(pattern)),
            "{pattern}: {end:?}"
        );
    }

    /// Drives an operation, simulating a node crash after each change. Returns the number of
    /// changes.
    fn run_with_crashes<T: std::fmt::Debug>(
        &self,
        next: impl Fn(&[IoReply]) -> Progress<T>,
    ) -> usize {
        let (mut replies, mut changes) = (Vec::new(), 0);
        while let Progress::Request(request) = next(&replies) {
            replies.push(self.moto.perform(&request));
            if request.is_mutating() {
                (replies, changes) = (Vec::new(), changes + 1);
                assert!(changes < 10, "{request}");
            }
        }
        let end = next(&replies);
        assert!(matches!(end, Progress::Done(_)), "{end:?}");
        changes
    }
}

#[test]
#[ignore = "needs root, moto and awscli"]
fn vpc_changes_are_applied_and_restored() {
    let cloud = Cloud::new();
    let before = cloud.state();
    for scenario in [
        each_change_is_applied_once_across_crashes,
        change_persists_until_last_owner_is_undone,
        partial_failure_is_rolled_back,
        unverified_change_is_not_reported_done,
        rule_number_conflict_picks_another,
        instance_is_protected_under_any_name,
    ] {
        scenario(&cloud);
        assert_eq!(cloud.state(), before);
    }
    manual_changes_are_preserved(&cloud);
    ineffective_change_is_rejected(&cloud);
}

fn each_change_is_applied_once_across_crashes(cloud: &Cloud) {
    let policy = cloud.site().policy();
    let task = cloud.task("one", &contain("web1"));
    assert_eq!(cloud.run_with_crashes(|r| task.apply(&policy, true, NOW, r)), 4);
    assert_eq!(cloud.groups(), json!([[cloud.quarantine], [cloud.quarantine]]));
    assert_eq!(cloud.run_with_crashes(|r| task.undo(None, r)), 6);

    let task = cloud.task("two", &deny("2001:db8::/64"));
    assert_eq!(cloud.run_with_crashes(|r| task.apply(&policy, true, NOW, r)), 3);
    let rules = cloud.query_acl("Entries[?Ipv6CidrBlock=='2001:db8::/64'].[RuleAction,Egress]");
    assert_eq!(rules, json!([["deny", false], ["deny", true]]));
    assert_eq!(
        run_to_end(|r| task.probe(r), |request| cloud.moto.spawn(request)),
        Progress::Done(true)
    );
    assert_eq!(cloud.run_with_crashes(|r| task.undo(None, r)), 4);
}

fn change_persists_until_last_owner_is_undone(cloud: &Cloud) {
    for (content, end) in [(contain("web1"), "modify-"), (deny("203.0.113.7"), "delete-network")] {
        let [first, second] = ["first", "second"].map(|word| cloud.task(word, &content));
        cloud.act(&first);
        // The second request arrives after the first has decided that it is the last owner.
        let perform = cloud.before(end, || cloud.act(&second));
        assert_eq!(run_to_end(|r| first.undo(None, r), perform), DONE);
        assert!(cloud.is_active(&second) && !cloud.is_active(&first));
        // The second request is undone after the first has decided that it is not the last owner.
        cloud.act(&first);
        let perform = cloud.before("delete-tags", || cloud.undo(&second));
        assert_eq!(run_to_end(|r| first.undo(None, r), perform), DONE);
    }
}

fn partial_failure_is_rolled_back(cloud: &Cloud) {
    for (content, last, refusal) in [
        (contain("web1"), 4, IoReply::Unsent("all responses are stopped".into())),
        (deny("203.0.113.7"), 3, failed("An error occurred (NetworkAclEntryLimitExceeded)")),
    ] {
        let mut changes = 0;
        let next = cloud.act_by(&cloud.task("one", &content), |request| {
            changes += usize::from(request.is_mutating());
            let is_refused = request.is_mutating() && changes == last;
            if is_refused { refusal.clone() } else { cloud.moto.perform(request) }
        });
        assert_eq!(next, Progress::Failed(refusal.error().unwrap()));
    }
}

fn unverified_change_is_not_reported_done(cloud: &Cloud) {
    let task = cloud.task("one", &deny("203.0.113.7"));
    for reply in
        [succeeded(""), failed("Read timeout"), failed("An error occurred (InternalError)")]
    {
        let next = cloud.act_by(&task, |request| match request.is_mutating() {
            true => reply.clone(),
            false => cloud.moto.perform(request),
        });
        assert!(matches!(next, Progress::Unknown(_)), "{next:?}");
    }
    // Every reply to a change is lost, and the change becomes visible one read late.
    let mut late = None;
    let next = cloud.act_by(&task, |request| {
        if request.is_mutating() {
            late = Some(request.clone());
            return IoReply::Lost("timeout".into());
        }
        let reply = cloud.moto.perform(request);
        assert_eq!(late.take().and_then(|late| cloud.moto.perform(&late).error()), None);
        reply
    });
    assert_eq!(next, DONE);
    cloud.undo(&task);
}

fn rule_number_conflict_picks_another(cloud: &Cloud) {
    let task = cloud.task("one", &deny("203.0.113.7"));
    let mut rule = String::new();
    let perform = cloud.before("create-network", || {
        let tag = cloud.query_acl("Tags[0].Value");
        let number = tag.as_str().unwrap().split(' ').nth(1).unwrap();
        rule = format!("--network-acl-id {} --ingress --rule-number {number}", cloud.acl);
        let rule_args = "--protocol=-1 --rule-action deny --cidr-block 192.0.2.1/32";
        cloud.moto.ec2(&format!("create-network-acl-entry {rule} {rule_args}"));
    });
    assert_eq!(cloud.act_by(&task, perform), DONE);
    cloud.assert_rejected(&cloud.site(), &deny("203.0.113.8"), "no free rule number");
    cloud.undo(&task);
    cloud.moto.ec2(&format!("delete-network-acl-entry {rule}"));
}

fn instance_is_protected_under_any_name(cloud: &Cloud) {
    let id = cloud.instance.as_str();
    let by_id = json!({ "action": "contain", "target": { "device": { "device_id": id } } });
    assert!(matches!(cloud.dry_run(&cloud.site(), &by_id), ExecutionStep::Planned(all)
            if all.len() == 1));
    for (host, protected) in [(id, "web1"), ("10.0.1.5", id), ("ip-10-0-1-5", "10.0.1.6")] {
        let mut site = cloud.site();
        site.safety.nodes.push(protected.parse().unwrap());
        cloud.assert_rejected(&site, &contain(host), "is protected");
    }
}

fn manual_changes_are_preserved(cloud: &Cloud) {
    let (Cloud { quarantine, spare, acl, .. }, before) = (cloud, cloud.groups());
    let [first, second] = ["first", "second"].map(|word| cloud.task(word, &contain("web1")));
    cloud.act(&first);
    for (id, groups) in cloud.interfaces.iter().zip([spare, &format!("{spare} {quarantine}")]) {
        let line = format!("--network-interface-id {id} --groups {groups}");
        cloud.moto.ec2(&format!("modify-network-interface-attribute {line}"));
    }
    assert!(!cloud.is_active(&first));
    cloud.act(&second);
    cloud.undo(&second);
    cloud.undo(&first);
    let mut both = [spare, before[1][0].as_str().unwrap()];
    both.sort_unstable();
    assert_eq!(cloud.groups(), json!([[spare], both]));

    cloud.moto.ec2(&format!(
        "create-network-acl-entry --network-acl-id {acl} --ingress --rule-number 10 \
         --protocol=-1 --rule-action deny --cidr-block 203.0.113.7/32"
    ));
    let (task, before) = (cloud.task("one", &deny("203.0.113.7")), cloud.query_acl("Entries"));
    cloud.act(&task);
    cloud.undo(&task);
    assert_eq!(cloud.query_acl("Entries"), before);
}

fn ineffective_change_is_rejected(cloud: &Cloud) {
    let Cloud { quarantine, spare, acl, subnet, moto, .. } = cloud;
    let wrong =
        site(&json!({ "quarantine_group": spare, "network_acl": acl, "rules": [101, 199] }));
    cloud.assert_rejected(&wrong, &contain("web1"), "revoke its outbound rules");
    cloud.assert_rejected(&wrong, &deny("203.0.113.7"), "before rules that allow");
    cloud.assert_rejected(&cloud.site(), &contain("--debug"), "0 instances");
    moto.ec2(&format!(
        "run-instances --image-id ami-12345678 --subnet-id {subnet} \
         --tag-specifications ResourceType=instance,Tags=[{{Key=Name,Value=web1}}]"
    ));
    cloud.assert_rejected(&cloud.site(), &contain("web1"), "2 instances");
    let rule = "--protocol tcp --port 22 --cidr 0.0.0.0/0";
    moto.ec2(&format!("authorize-security-group-ingress --group-id {quarantine} {rule}"));
    cloud.assert_rejected(&cloud.site(), &contain("web1"), "allows all inbound addresses");
}
