//! Configures responses and installs the playbook, so that a new server can block an address.

use crate::backend::{ADMIN_DIR, SERVER_CLUSTER};
use crate::commands::playbook::BLOCK_ADDRESS;
use crate::commands::respond::checks::Checks;
use crate::commands::respond::{EXAMPLE, SETUP_WAIT};
use admin::ClusterClient;
use anyhow::{Context, Result, ensure};
use ipnet::IpNet;
use std::net::IpAddr;
use std::path::Path;

const PLAYBOOK: &str = "block address";

/// Printed if no network is protected, because a block could then lock the operator out.
const NEXT_STEP: &str = "\
Playbooks may now change this machine's firewall. To install one that blocks addresses, name the
networks that you work from, so that they are never blocked:

  sudo watchfire setup --allow-blocking --never-block 192.0.2.0/24";

pub fn parse_network(text: &str) -> Result<IpNet, &'static str> {
    let network = text.parse().or_else(|_| text.parse::<IpAddr>().map(IpNet::from));
    network.map_err(|_| "expected an address, or a network such as 192.0.2.0/24")
}

/// Returns the sample configuration with these networks as its `operators`.
fn configuration(never_blocked: &[IpNet]) -> String {
    let quoted: Vec<String> =
        never_blocked.iter().map(|own| format!("\"{}\"", own.trunc())).collect();
    EXAMPLE.replacen("operators = []", &format!("operators = [{}]", quoted.join(", ")), 1)
}

/// Gets the server ready to block, or says what it still needs for that.
pub async fn prepare(never_blocked: &[IpNet]) -> Result<()> {
    let cluster = ClusterClient::open(Path::new(SERVER_CLUSTER))?;
    let path = Path::new(ADMIN_DIR).join("response.toml");

    if !never_blocked.is_empty() {
        install(&cluster, &path, never_blocked).await?;
    } else if !is_installed(&cluster).await? {
        println!("{NEXT_STEP}");
        return Ok(());
    }

    let checks = Checks::run(&cluster, SETUP_WAIT).await?;
    ensure!(checks.problems.is_empty(), "blocking is not ready:\n{}", checks.lines().join("\n"));
    println!(
        "Blocking is ready. Block an address from an incident's page, or with:\n\n  sudo watchfire \
         respond run \"{PLAYBOOK}\" --set address=203.0.113.7\n\nTo change the guardrails, edit \
         {}, and pass it to\n`sudo watchfire respond setup`.",
        path.display()
    );
    Ok(())
}

/// Returns whether only the permission was missing, as on a restored server.
async fn is_installed(cluster: &ClusterClient) -> Result<bool> {
    let playbooks = cluster.playbooks().await?;
    let is_active = playbooks.get(PLAYBOOK).is_some_and(|playbook| playbook.active.is_some());
    Ok(is_active && cluster.are_responses_configured().await?)
}

/// Sets up the local firewall as the cluster's integration, and activates the playbook.
async fn install(cluster: &ClusterClient, path: &Path, never_blocked: &[IpNet]) -> Result<()> {
    let text = configuration(never_blocked);
    if cluster.are_responses_configured().await? {
        // The cluster does not reveal its configuration, which may hold secrets and guardrails. It
        // is never replaced here, but an interrupted or repeated command must still succeed.
        ensure!(
            std::fs::read_to_string(path).is_ok_and(|earlier| earlier == text),
            "responses are already configured, so --never-block had no effect; add the networks \
             to `operators` in your response.toml, and run `watchfire respond setup FILE`"
        );
    } else {
        std::fs::write(path, &text).with_context(|| path.display().to_string())?;
        cluster.configure_responses(text.as_bytes()).await?;
    }
    cluster.ensure_active_playbook(PLAYBOOK, BLOCK_ADDRESS).await?;
    Ok(())
}
