//! Scenarios in a mock VPC. They share one moto server because it takes seconds to start.

use super::cloud::Cloud;
use super::*;
use crate::actions::{Errand, Manner, Reply, Request, Step};
use crate::safety::Budget;

const DONE: Next<()> = Next::Done(());

impl Cloud {
    /// Uses a narrow range of rule numbers, so that requests collide.
    fn site(&self) -> Site {
        let (group, acl) = (&self.quarantine, &self.acl);
        site(&json!({ "quarantine_group": group, "network_acl": acl, "rules": [10, 11] }))
    }

    fn task(&self, word: &str, content: &Value) -> Task {
        task(&self.site(), word, content)
    }

    fn act_by(&self, task: &Task, perform: impl FnMut(&Request) -> Reply) -> Next<()> {
        converse(|r| task.act(&self.site().policy(), false, NOW, r), perform).map(|_| ())
    }

    fn act(&self, task: &Task) {
        assert_eq!(self.act_by(task, |request| self.moto.perform(request)), DONE);
    }

    fn undo(&self, task: &Task) {
        assert_eq!(converse(|r| task.undo(None, r), |request| self.moto.perform(request)), DONE);
    }

    fn holds(&self, task: &Task) -> bool {
        converse(|r| task.look(r), |request| self.moto.perform(request)) == Next::Done(true)
    }

    /// Returns a request handler that runs `hook` just before the first request that contains
    /// `pattern`.
    fn before(&self, words: &str, happen: impl FnOnce()) -> impl FnMut(&Request) -> Reply {
        let mut happen = Some(happen);
        move |request| {
            if let Some(happen) = happen.take_if(|_| request.to_string().contains(words)) {
                happen();
            }
            self.moto.perform(request)
        }
    }

    /// Returns the outcome of a dry run.
    fn dry(&self, site: &Site, content: &Value) -> Step {
        let mut errand = Errand::new("p", &order("dry", content), Manner::Dry, site, NOW).unwrap();
        let mut reply = None;
        loop {
            match errand.step(reply, site, &mut Budget::default(), NOW) {
                Step::Ask(asked) if !asked.changes() => reply = Some(self.moto.perform(&asked)),
                end => return end,
            }
        }
    }

    fn refuses(&self, site: &Site, content: &Value, words: &str) {
        let end = self.dry(site, content);
        assert!(matches!(&end, Step::Failed(why) if why.contains(words)), "{words}: {end:?}");
    }

    /// Drives an operation, simulating a node crash after each change. Returns the number of
    /// changes.
    fn dying<T: std::fmt::Debug>(&self, next: impl Fn(&[Reply]) -> Next<T>) -> usize {
        let (mut replies, mut changes) = (Vec::new(), 0);
        while let Next::Ask(request) = next(&replies) {
            replies.push(self.moto.perform(&request));
            if request.changes() {
                (replies, changes) = (Vec::new(), changes + 1);
                assert!(changes < 10, "{request}");
            }
        }
        let end = next(&replies);
        assert!(matches!(end, Next::Done(_)), "{end:?}");
        changes
    }
}

#[test]
fn a_vpc_is_acted_upon_and_left_as_it_was() {
    let Some(cloud) = Cloud::new() else { return };
    let before = cloud.state();
    for story in [
        each_change_is_made_once_whenever_a_node_dies,
        it_holds_until_the_last_order_is_undone,
        a_refusal_halfway_leaves_nothing,
        only_what_shows_is_done,
        who_loses_a_number_takes_another,
        an_instance_is_found_and_protected_by_any_name,
    ] {
        story(&cloud);
        assert_eq!(cloud.state(), before);
    }
    what_people_did_stays(&cloud);
    what_would_not_work_is_refused(&cloud);
}

fn each_change_is_made_once_whenever_a_node_dies(cloud: &Cloud) {
    let policy = cloud.site().policy();
    let task = cloud.task("one", &contain("web1"));
    assert_eq!(cloud.dying(|r| task.act(&policy, true, NOW, r)), 4);
    assert_eq!(cloud.groups(), json!([[cloud.quarantine], [cloud.quarantine]]));
    assert_eq!(cloud.dying(|r| task.undo(None, r)), 6);

    let task = cloud.task("two", &deny("2001:db8::/64"));
    assert_eq!(cloud.dying(|r| task.act(&policy, true, NOW, r)), 3);
    let rules = cloud.of_acl("Entries[?Ipv6CidrBlock=='2001:db8::/64'].[RuleAction,Egress]");
    assert_eq!(rules, json!([["deny", false], ["deny", true]]));
    assert_eq!(converse(|r| task.look(r), |request| cloud.moto.spawn(request)), Next::Done(true));
    assert_eq!(cloud.dying(|r| task.undo(None, r)), 4);
}

fn it_holds_until_the_last_order_is_undone(cloud: &Cloud) {
    for (content, end) in [(contain("web1"), "modify-"), (deny("203.0.113.7"), "delete-network")] {
        let [first, second] = ["first", "second"].map(|word| cloud.task(word, &content));
        cloud.act(&first);
        // The second request arrives after the first has decided that it is the last owner.
        let perform = cloud.before(end, || cloud.act(&second));
        assert_eq!(converse(|r| first.undo(None, r), perform), DONE);
        assert!(cloud.holds(&second) && !cloud.holds(&first));
        // The second request is undone after the first has decided that it is not the last owner.
        cloud.act(&first);
        let perform = cloud.before("delete-tags", || cloud.undo(&second));
        assert_eq!(converse(|r| first.undo(None, r), perform), DONE);
    }
}

fn a_refusal_halfway_leaves_nothing(cloud: &Cloud) {
    for (content, last, refusal) in [
        (contain("web1"), 4, Reply::Unsent("all responses are stopped".into())),
        (deny("203.0.113.7"), 3, failed("An error occurred (NetworkAclEntryLimitExceeded)")),
    ] {
        let mut changes = 0;
        let next = cloud.act_by(&cloud.task("one", &content), |request| {
            changes += usize::from(request.changes());
            let is_refused = request.changes() && changes == last;
            if is_refused { refusal.clone() } else { cloud.moto.perform(request) }
        });
        assert_eq!(next, Next::Failed(refusal.refusal().unwrap()));
    }
}

fn only_what_shows_is_done(cloud: &Cloud) {
    let task = cloud.task("one", &deny("203.0.113.7"));
    for reply in [wrote(""), failed("Read timeout"), failed("An error occurred (InternalError)")] {
        let next = cloud.act_by(&task, |request| match request.changes() {
            true => reply.clone(),
            false => cloud.moto.perform(request),
        });
        assert!(matches!(next, Next::Unknown(_)), "{next:?}");
    }
    // Every reply to a change is lost, and the change becomes visible one read late.
    let mut late = None;
    let next = cloud.act_by(&task, |request| {
        if request.changes() {
            late = Some(request.clone());
            return Reply::Lost("timeout".into());
        }
        let reply = cloud.moto.perform(request);
        assert_eq!(late.take().and_then(|late| cloud.moto.perform(&late).refusal()), None);
        reply
    });
    assert_eq!(next, DONE);
    cloud.undo(&task);
}

fn who_loses_a_number_takes_another(cloud: &Cloud) {
    let task = cloud.task("one", &deny("203.0.113.7"));
    let mut rule = String::new();
    let perform = cloud.before("create-network", || {
        let tag = cloud.of_acl("Tags[0].Value");
        let number = tag.as_str().unwrap().split(' ').nth(1).unwrap();
        rule = format!("--network-acl-id {} --ingress --rule-number {number}", cloud.acl);
        let says = "--protocol=-1 --rule-action deny --cidr-block 192.0.2.1/32";
        cloud.moto.ec2(&format!("create-network-acl-entry {rule} {says}"));
    });
    assert_eq!(cloud.act_by(&task, perform), DONE);
    cloud.refuses(&cloud.site(), &deny("203.0.113.8"), "no free number");
    cloud.undo(&task);
    cloud.moto.ec2(&format!("delete-network-acl-entry {rule}"));
}

fn an_instance_is_found_and_protected_by_any_name(cloud: &Cloud) {
    let id = cloud.instance.as_str();
    let by_id = json!({ "action": "contain", "target": { "device": { "device_id": id } } });
    assert!(matches!(cloud.dry(&cloud.site(), &by_id), Step::Would(all) if all.len() == 1));
    for (host, protected) in [(id, "web1"), ("10.0.1.5", id), ("ip-10-0-1-5", "10.0.1.6")] {
        let mut site = cloud.site();
        site.safety.nodes.push(protected.parse().unwrap());
        cloud.refuses(&site, &contain(host), "is protected");
    }
}

fn what_people_did_stays(cloud: &Cloud) {
    let (Cloud { quarantine, spare, acl, .. }, before) = (cloud, cloud.groups());
    let [first, second] = ["first", "second"].map(|word| cloud.task(word, &contain("web1")));
    cloud.act(&first);
    for (id, groups) in cloud.interfaces.iter().zip([spare, &format!("{spare} {quarantine}")]) {
        let line = format!("--network-interface-id {id} --groups {groups}");
        cloud.moto.ec2(&format!("modify-network-interface-attribute {line}"));
    }
    assert!(!cloud.holds(&first));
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
    let (task, before) = (cloud.task("one", &deny("203.0.113.7")), cloud.of_acl("Entries"));
    cloud.act(&task);
    cloud.undo(&task);
    assert_eq!(cloud.of_acl("Entries"), before);
}

fn what_would_not_work_is_refused(cloud: &Cloud) {
    let Cloud { quarantine, spare, acl, subnet, moto, .. } = cloud;
    let wrong =
        site(&json!({ "quarantine_group": spare, "network_acl": acl, "rules": [101, 199] }));
    cloud.refuses(&wrong, &contain("web1"), "revoke its outbound rules");
    cloud.refuses(&wrong, &deny("203.0.113.7"), "before what allows");
    cloud.refuses(&cloud.site(), &contain("--debug"), "0 instances");
    moto.ec2(&format!(
        "run-instances --image-id ami-12345678 --subnet-id {subnet} \
         --tag-specifications ResourceType=instance,Tags=[{{Key=Name,Value=web1}}]"
    ));
    cloud.refuses(&cloud.site(), &contain("web1"), "2 instances");
    let rule = "--protocol tcp --port 22 --cidr 0.0.0.0/0";
    moto.ec2(&format!("authorize-security-group-ingress --group-id {quarantine} {rule}"));
    cloud.refuses(&cloud.site(), &contain("web1"), "lets every address in");
}
