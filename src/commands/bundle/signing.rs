//! `watchfire bundle sign` and `trust`.

use crate::prompt::{ClusterArgs, emit};
use anyhow::{Context as _, Result, anyhow};
use clap::Args;
use models::rollout::signatures::Signer;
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
    let text = path.exists().then(|| host::files::read(&path)).transpose()?;
    text.map(|text| text.parse().map_err(|reason| anyhow!("{}: {reason}", path.display())))
        .transpose()
}

pub fn sign(SignArgs { file, key }: &SignArgs) -> Result<()> {
    let bundle = std::fs::read(file).with_context(|| file.display().to_string())?;
    detection::bundle::Bundle::decode(&bundle).with_context(|| file.display().to_string())?;
    let key =
        SigningKey::parse(&host::files::read(key)?).with_context(|| key.display().to_string())?;
    let (signature, path) = (key.sign(blake3::hash(&bundle).as_bytes()), signature_file(file));
    host::files::write(&path, format!("{signature}\n").as_bytes(), false)?;
    println!("wrote {}, which `bundle register` sends along", path.display());
    println!("trust its key once with: watchfire bundle trust {} --name NAME", signature.signer);
    Ok(())
}

pub async fn trust(args: &TrustArgs) -> Result<()> {
    let cluster = args.common.open()?;
    if let Some(key) = args.key {
        cluster.trust_signer(key, (!args.remove).then_some(&args.name)).await?;
    }
    let signers = cluster.bundle_signers().await?;
    let value =
        |it: &Signer| json!({ "key": it.key.to_string(), "kind": it.kind(), "name": it.name });
    emit(
        args.common.output,
        &json!({ "signers": Vec::from_iter(signers.iter().map(value)) }),
        || {
            let line =
                |it: &Signer| format!("{}  {:9}  {}\n", it.key, it.kind(), text::visible(&it.name));
            let policy = match signers.iter().all(|signer| signer.is_node) {
                true => "no publisher is trusted, so nodes sign unsigned uploads themselves",
                false => "uploads must be signed by one of these keys",
            };
            signers.iter().map(line).collect::<String>() + policy
        },
    )
}
