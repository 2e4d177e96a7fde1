//! Signs bundles when they are registered, and verifies them on every node before they are loaded.
//!
//! Signatures and trusted signers are flags that only nodes and administrators may set. A node
//! signs what it has trained, and also unsigned uploads until an administrator trusts a key of
//! their own.

use super::RolloutCore;
use cluster::rpc;
use coordination::control_log::{Command, ControlLog, Hash, signature_flag};
use domain::Text;
use host::sealed::{self, Content};
use std::path::Path;
use vault::signing::{PublicKey, Signature, SigningKey};

const SIGNER_PREFIX: &str = "signing.key.";
/// The first version that must be signed. Earlier ones were stored before signatures existed.
const SINCE_FLAG: &str = "signing.since";
const KEY_FILE: &str = "signing.key";
const TRAINED: &str = "trained";

/// The origin of a bundle that is being registered.
#[derive(Clone, Copy, Debug)]
pub enum Provenance {
    Unsigned,
    Signed(Signature),
    /// A node of the cluster has trained it.
    Trained,
}

impl Provenance {
    /// Returns the payload of a registration.
    pub(super) fn encode(self) -> String {
        match self {
            Self::Unsigned => String::new(),
            Self::Signed(signature) => signature.to_string(),
            Self::Trained => TRAINED.into(),
        }
    }

    pub(super) fn decode(payload: &[u8], is_from_node: bool) -> Result<Self, rpc::Error> {
        match &*String::from_utf8_lossy(payload) {
            "" => Ok(Self::Unsigned),
            TRAINED if is_from_node => Ok(Self::Trained),
            text => text.parse().map(Self::Signed).map_err(rpc::Error::rejected),
        }
    }
}

/// A trusted key.
#[derive(Clone, Debug)]
pub struct Signer {
    pub key: PublicKey,
    pub is_node: bool,
    pub name: String,
}

/// Returns the name of the flag that trusts `key`. It has only a prefix; the value has the key.
pub fn signer_flag(key: PublicKey) -> String {
    format!("{SIGNER_PREFIX}{:.32}", key.to_string())
}

impl Signer {
    /// Parses a flag whose value is `KEY node NAME` or `KEY publisher NAME`.
    pub fn from_flag(name: &str, value: &str) -> Option<Self> {
        if !name.starts_with(SIGNER_PREFIX) {
            return None;
        }
        let (key, rest) = value.split_once(' ')?;
        let (kind, name) = rest.split_once(' ')?;
        Some(Self { key: key.parse().ok()?, is_node: kind == "node", name: name.to_owned() })
    }

    pub const fn kind(&self) -> &'static str {
        if self.is_node { "node" } else { "publisher" }
    }

    pub fn flag_value(&self) -> String {
        format!("{} {} {}", self.key, self.kind(), self.name)
    }
}

fn signers(log: &ControlLog) -> impl Iterator<Item = Signer> {
    log.settings().flags().iter().filter_map(|(name, value)| Signer::from_flag(name, value))
}

fn check(log: &ControlLog, signature: &Signature, hash: &Hash) -> Result<(), String> {
    if !signature.is_valid_for(hash) {
        return Err("its signature is bad: the bundle or the signature was modified".into());
    }
    if !signers(log).any(|signer| signer.key == signature.signer) {
        return Err(format!(
            "its signer {} is not trusted (see `watchfire bundle trust`)",
            signature.signer
        ));
    }
    Ok(())
}

/// Checks the signature of a registered bundle.
pub(super) fn verify(log: &ControlLog, version: u64, hash: &Hash) -> Result<(), String> {
    let flags = log.settings().flags();
    if let Some(text) = flags.get(&signature_flag(hash)) {
        let signature = text.parse::<Signature>().map_err(|error| error.to_string())?;
        return check(log, &signature, hash);
    }

    let predates_signing = flags
        .get(SINCE_FLAG)
        .is_none_or(|since| since.parse().is_ok_and(|first_signed: u64| version < first_signed));
    if predates_signing { Ok(()) } else { Err("it is not signed".into()) }
}

/// Signs with the node's key. One that is not `trusted` has been revoked, and is replaced.
fn sign(
    data: &Path,
    hash: &Hash,
    trusted: &[PublicKey],
) -> Result<Signature, Box<dyn std::error::Error + Send + Sync>> {
    let path = data.join(KEY_FILE);
    let known = host::files::read(&path).ok().and_then(|text| SigningKey::parse(&text).ok());
    if let Some(signature) = known.map(|key| key.sign(hash))
        && trusted.contains(&signature.signer)
    {
        return Ok(signature);
    }

    let key = vault::generate_key();
    sealed::write(&path, key.as_bytes(), Content::Secret)?;
    Ok(SigningKey::parse(&key)?.sign(hash))
}

impl RolloutCore {
    fn read_log<T>(&self, read: impl FnOnce(&ControlLog) -> T) -> Result<T, rpc::Error> {
        self.deps.view.read(read).ok_or_else(|| rpc::Error::rejected("this node is shutting down"))
    }

    /// Refuses an upload whose signature is bad or missing, before its content is parsed.
    pub(super) fn admit(&self, hash: &Hash, provenance: Provenance) -> Result<(), rpc::Error> {
        let checked = self.read_log(|log| match provenance {
            Provenance::Signed(signature) => check(log, &signature, hash),
            Provenance::Unsigned if signers(log).any(|signer| !signer.is_node) => {
                Err("it is not signed; sign it with `watchfire bundle sign`".into())
            }
            _ => Ok(()),
        })?;
        checked.map_err(|reason| rpc::Error::rejected(format!("the bundle is refused: {reason}")))
    }

    async fn sign_as_node(&self, hash: Hash) -> Result<Signature, rpc::Error> {
        let trusted: Vec<PublicKey> =
            self.read_log(|log| signers(log).map(|signer| signer.key).collect())?;
        let data = self.deps.data.clone();
        let signed = platform::task::spawn_blocking(move || sign(&data, &hash, &trusted)).await;
        signed.map_err(rpc::Error::rejected)?.map_err(rpc::Error::rejected)
    }

    /// Commits the signature of an admitted bundle, which must precede its registration.
    pub(super) async fn commit_signature(
        &self,
        hash: Hash,
        provenance: Provenance,
    ) -> Result<(), rpc::Error> {
        let mut flags: Vec<(Text, String)> = Vec::new();
        let signature = match provenance {
            Provenance::Signed(signature) => signature,
            Provenance::Unsigned | Provenance::Trained => {
                let signature = self.sign_as_node(hash).await?;
                let name = self.deps.me.name.clone();
                let signer = Signer { key: signature.signer, is_node: true, name };
                flags.push((signer_flag(signer.key).into(), signer.flag_value()));
                signature
            }
        };
        flags.push((signature_flag(&hash), signature.to_string()));

        let first_signed = self.read_log(|log| {
            let next = log.bundles().all().keys().next_back().map_or(0, |last| last + 1);
            let is_first = !log.settings().flags().contains_key(SINCE_FLAG);
            is_first.then_some(next)
        })?;
        if let Some(version) = first_signed {
            flags.push((SINCE_FLAG.into(), version.to_string()));
        }

        for (name, value) in flags {
            self.commit(Command::SetFlag { name, value: Some(value.into()) }).await?;
        }
        Ok(())
    }
}
