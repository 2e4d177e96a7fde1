//! Validates and stores uploaded bundles and playbooks, and registers them with the cluster.

use super::message::ModelResponse;
use super::signatures::Provenance;
use super::{RolloutCore, playbook_name};
use cluster::rpc;
use coordination::control_log::{Command, CommandReply, ControlLog, Hash, signature_flag};
use coordination::rollout::auto_flag;
use domain::Text;
use models::bundle::Bundle;
use serde_json::json;
use std::sync::Arc;

impl RolloutCore {
    /// Registers a bundle on behalf of the operator `by`, and returns its version. With `auto`, it
    /// then advances through the stages of a rollout by itself.
    pub(super) async fn register(
        &self,
        hash: Hash,
        bytes: Vec<u8>,
        provenance: Provenance,
        auto: bool,
        by: &str,
    ) -> Result<ModelResponse, rpc::Error> {
        // Check the signature before the content is parsed.
        self.admit(&hash, provenance)?;
        let bundle = self.test_and_store(Arc::new(bytes)).await.map_err(rpc::Error::rejected)?;
        let bundle = bundle.map_err(|reason| {
            rpc::Error::Rejected(format!("the bundle failed its self-test: {reason}"))
        })?;

        let evidence = Text::from(self::evidence(&bundle, by));
        // The signature goes first, because nodes verify it as soon as they see the bundle.
        self.commit_signature(hash, provenance).await?;
        let reply = self.commit(Command::RegisterBundle { hash, evidence }).await;
        let is_unknown = |log: &ControlLog| !super::is_bundle(log, &hash);
        if matches!(reply, Err(rpc::Error::Rejected(_)))
            && self.deps.view.read(is_unknown) == Some(true)
        {
            // Remove the signature again, since no bundle has this hash.
            let _ =
                self.commit(Command::SetFlag { name: signature_flag(&hash), value: None }).await;
        }

        let version = match reply? {
            CommandReply::Version(version) => version,
            other => return Err(rpc::Error::unexpected(&other)),
        };
        if auto {
            self.commit(Command::SetFlag { name: auto_flag(version), value: Some(by.into()) })
                .await?;
        }
        Ok(ModelResponse::Version(version))
    }

    /// Publishes a playbook as its next version. Repeating the newest content keeps its version.
    pub(super) async fn publish(
        &self,
        hash: Hash,
        bytes: Vec<u8>,
    ) -> Result<ModelResponse, rpc::Error> {
        let name = playbook_name(&bytes).map_err(rpc::Error::rejected)?;
        let version = self.deps.view.read(|log| {
            let known = log.playbooks().all().get(&*name);
            match known.and_then(|playbook| playbook.versions.last_key_value()) {
                Some((newest, newest_hash)) if *newest_hash == hash => *newest,
                Some((newest, _)) => newest + 1,
                None => 1,
            }
        });
        let version = version.ok_or_else(|| rpc::Error::rejected("this node is shutting down"))?;

        self.put_blob(bytes).await.map_err(rpc::Error::rejected)?;
        self.commit(Command::PublishPlaybook { name: Text::from(&*name), version, hash }).await?;
        Ok(ModelResponse::Published { name, version })
    }

    pub(super) async fn commit(&self, command: Command) -> Result<CommandReply, rpc::Error> {
        match self.deps.view.propose(command).await {
            Ok(CommandReply::Rejected(refusal)) => Err(rpc::Error::rejected(refusal)),
            Ok(reply) => Ok(reply),
            Err(error) => Err(rpc::Error::outcome_unknown(error)),
        }
    }
}

/// Returns a short summary of a bundle, for the control log.
fn evidence(bundle: &Bundle, by: &str) -> String {
    let rows: u64 = bundle.classes.values().map(|models| models.rows).sum();
    // A prefix identifies the origin; the bundle has the full text.
    let origin: String = bundle.created_from.chars().take(80).collect();
    let id = format!("{:016x}", bundle.id());
    json!({ "id": id, "seed": bundle.seed, "classes": bundle.classes.len(), "rows": rows,
            "origin": origin, "by": by })
    .to_string()
}
