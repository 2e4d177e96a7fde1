//! `watchfire bundle sign` and `trust`.

use crate::output_file::{Kind, OutputFile};
use crate::prompt::{ClusterArgs, emit};
use admin::CommitOutcome;
use anyhow::{Context as _, Result, anyhow, bail};
use clap::Args;
use model_service::rollout::signatures::Signer;
use serde_json::json;
use std::path::{Path, PathBuf};
use vault::signing::{PublicKey, Signature, SigningKey};

#[derive(Args)]
pub struct SignArgs {
    /// Bundle file; the signature is written to FILE.sig
    file: PathBuf,
    /// Private key, from `watchfire vault keygen`
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
}

#[derive(Args)]
pub struct TrustArgs {
    /// Public key, as printed by `sign`; omit it to list the trusted keys
    key: Option<PublicKey>,
    /// Name of the key's owner
    #[arg(long, default_value = "unnamed", requires = "key")]
    name: String,
    /// Stop trusting the key; nodes refuse its bundles from their next start
    #[arg(long, requires = "key")]
    remove: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

fn signature_file(bundle: &Path) -> PathBuf {
    bundle.with_added_extension("sig")
}

/// Reads the signature beside a bundle, if there is one.
pub fn read_signature(bundle: &Path) -> Result<Option<Signature>> {
    let path = signature_file(bundle);
    if !path.exists() {
        return Ok(None);
    }
    let text = host::files::read(&path)?;
    text.parse().map(Some).map_err(|reason| anyhow!("{}: {reason}", path.display()))
}

pub fn sign(SignArgs { file, key }: &SignArgs) -> Result<()> {
    let bundle = std::fs::read(file).with_context(|| file.display().to_string())?;
    // Only a check, so that nothing but a valid bundle gets signed.
    models::bundle::Bundle::decode(&bundle).with_context(|| file.display().to_string())?;
    let key =
        SigningKey::parse(&host::files::read(key)?).with_context(|| key.display().to_string())?;

    let signature = key.sign(blake3::hash(&bundle).as_bytes());
    let path = signature_file(file);
    OutputFile::new(&path, Kind::Signature, [file])?.write(format!("{signature}\n"))?;
    println!("wrote {}, which `bundle register` sends along", path.display());
    println!("trust its key once with: watchfire bundle trust {} --name NAME", signature.signer);
    Ok(())
}

pub async fn trust(args: &TrustArgs) -> Result<()> {
    let cluster = args.common.open()?;
    if let Some(key) = args.key {
        // Passing no name withdraws the trust.
        let outcome = cluster.trust_signer(key, (!args.remove).then_some(&args.name)).await?;
        if args.remove && outcome == CommitOutcome::Unchanged {
            bail!("key {key} is not trusted; `watchfire bundle trust` lists the keys that are");
        }
    }

    let signers = cluster.bundle_signers().await?;
    let listed: Vec<_> = signers.iter().map(signer_json).collect();
    emit(args.common.output, &json!({ "signers": listed }), || describe_signers(&signers))
}

fn signer_json(signer: &Signer) -> serde_json::Value {
    json!({ "key": signer.key.to_string(), "kind": signer.kind(), "name": signer.name })
}

fn describe_signers(signers: &[Signer]) -> String {
    let line = |signer: &Signer| {
        format!("{}  {:9}  {}\n", signer.key, signer.kind(), formatting::visible(&signer.name))
    };
    let policy = if signers.iter().all(|signer| signer.is_node) {
        "no publisher is trusted, so nodes sign unsigned uploads themselves"
    } else {
        "uploads must be signed by one of these keys"
    };
    signers.iter().map(line).collect::<String>() + policy
}
