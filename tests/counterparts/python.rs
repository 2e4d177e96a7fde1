//! Runs the Python tests of this directory, in which real clients and servers talk to the binary.

use crate::support::command::text;
use crate::support::ports::reserve_ports;
use std::process::{Command, Stdio};

fn run_python(name: &str) {
    testkit::require_program("python3");
    let output = Command::new("python3")
        .args(["-B", "harness.py", name])
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/counterparts"))
        .env("WATCHFIRE", env!("CARGO_BIN_EXE_watchfire"))
        .env("WATCHFIRE_PORTS", format!("{} {}", reserve_ports(), reserve_ports()))
        .stdin(Stdio::null())
        .output()
        .unwrap();
    let printed = text(&output.stdout) + &text(&output.stderr);
    assert!(output.status.success(), "{printed}");
    print!("{printed}");
}

macro_rules! python_tests {
    ($($(#[$attribute:meta])* $name:ident,)*) => {$(
        #[test]
        $(#[$attribute])*
        fn $name() {
            run_python(stringify!($name));
        }
    )*};
}

python_tests! {
    shipper_protocols,
    syslog_shippers,
    reverse_proxy,
    weak_website,
    debian_logons,
    debian_vpn,
    debian_dns,
    debian_web,
    debian_firewall,
    nats_authentication,
    kafka_and_s3,
    sqs_collector,
    tls_versions,
    bucket,
    spark,
    kafka_archive,
    kafka_faults,
    kafka_history,
    delivery_order,
    notification_channels,
    declared_programs,
    aws_iam,
    active_directory,
    analysis_and_export,
    streams,
    page_times,
    generated_client,
    single_sign_on,
    risk_and_targets,
    noisy_month,
    capacity,
    kubernetes,
    encryption,
    privacy,
    evidence,
    content_packs,
    sigma_modifiers,
    edge_node,
    one_server,
    tenants,
    tenant_isolation,
    search_oracle,
    #[ignore = "a benchmark"]
    tenant_load,
    #[ignore = "a benchmark"]
    response_times,
    #[ignore = "waits ten minutes for the first expiry"]
    retention,
    #[ignore = "starts OpenSearch, which takes a minute"]
    opensearch,
}
