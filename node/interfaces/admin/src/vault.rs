//! Operations on encryption at rest and on the signers of model bundles.
//!
//! The *scope* says which data, and the *generation* identifies the latest rotation of the keys.
//! Both are flags in the control log, which every node follows. A *signer* is a public key whose
//! signatures on model bundles are trusted.

use super::{ClusterClient, CommitOutcome, Error, NodeClient, NodeResults};
use cluster::rpc;
use encryption::{
    GENERATION_FLAG, REQUEST_TIMEOUT, SCOPE_FLAG, Scope, VaultRequest, VaultService, VaultStatus,
    required_scope,
};
use model_service::rollout::signatures::{Signer, signer_flag};
use vault::signing::PublicKey;

impl ClusterClient {
    async fn call_vaults(
        &self,
        request: fn() -> VaultRequest,
    ) -> Result<NodeResults<VaultStatus>, Error> {
        self.broadcast(|NodeClient { transport, address }| async move {
            Ok(rpc::call::<VaultService>(&transport, &address, &request(), REQUEST_TIMEOUT).await?)
        })
        .await
    }

    pub async fn vault_status(&self) -> Result<NodeResults<VaultStatus>, Error> {
        self.call_vaults(|| VaultRequest::Status).await
    }

    /// Fails if a reachable node cannot load its keys. The others follow when they return.
    /// It asks every node to load them, and returns the statuses of those that did.
    async fn prepare_vaults(&self) -> Result<Vec<VaultStatus>, Error> {
        let results = self.call_vaults(|| VaultRequest::Prepare).await?;
        // A node that answers this but not `Prepare` is slow to load its key, and not down.
        let statuses = self.vault_status().await?;

        let problem = |(name, result): (&String, &Result<_, Error>)| match result {
            Err(Error::Declined(reason)) => Some(format!("{name}: {reason}")),
            Err(error) if statuses.get(name).is_some_and(Result::is_ok) => {
                Some(format!("{name} did not load its master key in time: {error}"))
            }
            _ => None,
        };
        let problems: Vec<String> = results.iter().filter_map(problem).collect();
        if !problems.is_empty() {
            return Err(Error::Declined(problems.join("\n")));
        }
        Ok(results.into_values().flatten().collect())
    }

    /// Makes all nodes encrypt at least `scope`. A scope of `All` is never narrowed.
    pub async fn enable_vault(&self, scope: Scope) -> Result<(), Error> {
        self.prepare_vaults().await?;
        let flags = self.flags().await?.values;
        if required_scope(&flags) != Scope::All {
            self.set_flag(SCOPE_FLAG, Some(scope.name())).await?;
        }
        Ok(())
    }

    /// Makes all nodes reload their master keys and replace all data keys. Returns the generation.
    pub async fn rotate_vault(&self) -> Result<u64, Error> {
        // The generation is the rotation's Unix time, but must exceed all earlier ones even if this
        // machine's clock is behind.
        let applied = self.prepare_vaults().await?.into_iter().map(|status| status.generation);
        let flags = self.flags().await?.values;
        let committed = GENERATION_FLAG.get(&flags);
        let next = applied.chain(committed).max().unwrap_or(0) + 1;
        let generation = next.max(super::now().secs().unsigned_abs());

        self.propose(GENERATION_FLAG.set(&generation)).await?;
        Ok(generation)
    }

    pub async fn bundle_signers(&self) -> Result<Vec<Signer>, Error> {
        let flags = self.flags().await?.values;
        Ok(flags.iter().filter_map(|(name, value)| Signer::from_flag(name, value)).collect())
    }

    /// Trusts a key under a name, or withdraws the trust if `name` is `None`.
    pub async fn trust_signer(
        &self,
        key: PublicKey,
        name: Option<&str>,
    ) -> Result<CommitOutcome, Error> {
        let signer = name.map(|name| Signer { key, is_node: false, name: name.to_owned() });
        self.set_flag(&signer_flag(key), signer.map(|signer| signer.flag_value()).as_deref()).await
    }
}
