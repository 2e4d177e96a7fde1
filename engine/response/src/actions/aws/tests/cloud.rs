//! A mock VPC served by moto on the loopback interface of an isolated network namespace.

use crate::actions::tests::{Namespace, run, succeeded};
use crate::actions::{IoReply, IoRequest};
use serde_json::{Value, json};
use std::cell::RefCell;
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdout, Command, Stdio};

pub const ENDPOINT: &str = "http://127.0.0.1:5000";

/// Runs a program without the user's AWS configuration, using the Python that has moto installed.
const CLEAN_ENV: &str = r#"exec env -i HOME=/nonexistent \
  PATH="$(dirname "$(readlink -f "$(command -v moto_server)")"):$PATH" \
  AWS_ACCESS_KEY_ID=testing AWS_SECRET_ACCESS_KEY=testing AWS_EC2_METADATA_DISABLED=true \
  MOTO_EC2_LOAD_DEFAULT_AMIS=false PYTHONWARNINGS=ignore "$@""#;

pub struct Moto {
    child: RefCell<(Child, BufReader<ChildStdout>)>,
    namespace: Namespace,
}

impl Moto {
    pub fn new() -> Self {
        let namespace = Namespace::with("moto_server");
        run(&namespace.argv(&["ip", "link", "set", "lo", "up"]), "");
        let argv = namespace.argv(&["sh", "-c", CLEAN_ENV, "sh", "python3", "-c"]);
        let mut command = Command::new(&argv[0]);
        command.args(&argv[1..]).arg(include_str!("cloud.py"));
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut stdout = BufReader::new(child.stdout.take().unwrap());
        let is_ready = stdout.read_line(&mut String::new()).unwrap() > 0;
        assert!(is_ready, "Python lacks moto's server or awscli");
        Self { child: RefCell::new((child, stdout)), namespace }
    }

    /// Performs a request in a separate process, as a node does.
    pub fn spawn(&self, request: &IoRequest) -> IoReply {
        let IoRequest::Program { argv, .. } = request else { panic!("{request}") };
        assert!(argv.contains(&format!("--endpoint-url={ENDPOINT}")));
        run(&[self.namespace.argv(&["sh", "-c", CLEAN_ENV, "sh"]), argv.clone()].concat(), "")
    }

    /// Performs a request with the preloaded CLI, skipping sleeps.
    pub fn perform(&self, request: &IoRequest) -> IoReply {
        let IoRequest::Program { argv, .. } = request else { panic!("{request}") };
        if argv[0] == "sleep" { succeeded("") } else { self.cli(&argv[1..]) }
    }

    fn cli(&self, arguments: &[String]) -> IoReply {
        assert!(arguments.contains(&format!("--endpoint-url={ENDPOINT}")));
        let (child, stdout) = &mut *self.child.borrow_mut();
        writeln!(child.stdin.as_mut().unwrap(), "{}", json!(arguments)).unwrap();
        serde_json::from_str(&stdout.lines().next().unwrap().unwrap()).unwrap()
    }

    /// Runs `aws ec2 LINE` and returns its output.
    pub fn ec2(&self, line: &str) -> Value {
        let line = format!("--region=eu-central-1 --endpoint-url={ENDPOINT} ec2 {line}");
        let reply = self.cli(&line.split(' ').map(String::from).collect::<Vec<_>>());
        assert_eq!(reply.error(), None, "{line}");
        serde_json::from_str(reply.text()).unwrap_or_default()
    }

    /// Runs `aws ec2 LINE` and returns the string selected by `query`.
    pub fn id(&self, line: &str, query: &str) -> String {
        self.ec2(&format!("{line} --query {query}")).as_str().unwrap().to_owned()
    }
}

impl Drop for Moto {
    fn drop(&mut self) {
        let (child, _) = self.child.get_mut();
        let _ = child.kill();
        let _ = child.wait();
    }
}

/// A VPC with the instance `web1`, which has two interfaces with different groups.
pub struct Cloud {
    pub moto: Moto,
    pub subnet: String,
    pub acl: String,
    pub quarantine: String,
    /// A group that is not attached to any interface.
    pub spare: String,
    pub instance: String,
    pub interfaces: [String; 2],
}

impl Cloud {
    pub fn new() -> Self {
        let moto = Moto::new();
        let vpc = moto.id("create-vpc --cidr-block 10.0.0.0/16", "Vpc.VpcId");
        let line = format!("create-subnet --vpc-id {vpc} --cidr-block 10.0.1.0/24");
        let subnet = moto.id(&line, "Subnet.SubnetId");
        let line = format!("describe-network-acls --filters Name=vpc-id,Values={vpc}");
        let acl = moto.id(&line, "NetworkAcls[0].NetworkAclId");
        let [quarantine, spare, web, admin] = ["quarantine", "spare", "web", "admin"].map(|name| {
            let line = format!("--vpc-id {vpc} --group-name {name} --description {name}");
            moto.id(&format!("create-security-group {line}"), "GroupId")
        });
        moto.ec2(&format!(
            "revoke-security-group-egress --group-id {quarantine} \
             --ip-permissions IpProtocol=-1,IpRanges=[{{CidrIp=0.0.0.0/0}}]"
        ));
        let interfaces = [(5, format!("{web} {admin}")), (6, admin)].map(|(host, groups)| {
            let line = format!(
                "create-network-interface --subnet-id {subnet} --groups {groups} \
                 --private-ip-address 10.0.1.{host}"
            );
            moto.id(&line, "NetworkInterface.NetworkInterfaceId")
        });
        let [first, second] = &interfaces;
        let line = format!(
            "run-instances --image-id ami-12345678 --network-interfaces \
             DeviceIndex=0,NetworkInterfaceId={first} DeviceIndex=1,NetworkInterfaceId={second} \
             --tag-specifications ResourceType=instance,Tags=[{{Key=Name,Value=web1}}]"
        );
        let instance = moto.id(&line, "Instances[0].InstanceId");
        Self { moto, subnet, acl, quarantine, spare, instance, interfaces }
    }

    /// Queries each interface.
    pub fn query_interfaces(&self, query: &str) -> Value {
        self.moto.ec2(&format!(
            "describe-network-interfaces --network-interface-ids {} \
             --query NetworkInterfaces[*].{query}",
            self.interfaces.join(" ")
        ))
    }

    /// Queries the ACL.
    pub fn query_acl(&self, query: &str) -> Value {
        let line = format!("--network-acl-ids {} --query NetworkAcls[0].{query}", self.acl);
        self.moto.ec2(&format!("describe-network-acls {line}"))
    }

    pub fn groups(&self) -> Value {
        self.query_interfaces("sort(Groups[].GroupId)")
    }

    /// Returns all state that responses can change.
    pub fn state(&self) -> [Value; 2] {
        [self.query_interfaces("[sort(Groups[].GroupId),TagSet]"), self.query_acl("[Entries,Tags]")]
    }
}
