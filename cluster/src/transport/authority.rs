//! The cluster's certificate authority, which issues node and operator certificates.

use super::error::Error;
use super::identity::Identity;
use super::validity::BACKDATE;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, PKCS_ECDSA_P256_SHA256, PublicKeyData, SanType,
    SignatureAlgorithm,
};
use std::time::{Duration, SystemTime};

/// The lifetime of an authority. It is the trust anchor and is replaced by rotation.
pub const AUTHORITY_LIFETIME: Duration = Duration::from_secs(10 * 365 * 24 * 3600);

/// The default lifetime of a certificate.
pub const CERTIFICATE_LIFETIME: Duration = Duration::from_secs(90 * 24 * 3600);

/// A certificate and its private key, as PEM.
#[derive(Clone, derive_more::Debug)]
#[debug("CertifiedKeyPem")]
pub struct CertifiedKeyPem {
    pub certificate: String,
    /// The private key in PKCS#8.
    pub key: String,
}

/// The subject name is informational. Only the [`Identity`] URI is used for authentication.
fn subject(cluster: &str) -> DistinguishedName {
    let mut name = DistinguishedName::new();
    name.push(DnType::OrganizationName, "watchfire");
    name.push(DnType::CommonName, cluster);
    name
}

/// Builds the authority's parameters. They are reproducible, so issuing needs only its key. The key
/// identifier distinguishes successive authorities of a cluster.
fn authority_params(cluster: &str, now: SystemTime) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = subject(cluster);
    // A path length of 0 forbids intermediate authorities.
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params.not_before = (now - BACKDATE).into();
    params.not_after = (now + AUTHORITY_LIFETIME).into();
    params
}

/// Creates a self-signed authority for a cluster.
pub fn create(cluster: &str, now: SystemTime) -> Result<CertifiedKeyPem, Error> {
    // Only to validate the cluster's name.
    Identity::operator(cluster, "any")?;

    let key = new_key_pair()?;
    let certificate =
        authority_params(cluster, now).self_signed(&key).map_err(Error::certificate)?;
    Ok(CertifiedKeyPem { certificate: certificate.pem(), key: key.serialize_pem() })
}

/// Generates a key and issues a certificate for `identity` that is valid for `lifetime` from `now`.
pub fn issue(
    authority_key: &str,
    identity: &Identity,
    now: SystemTime,
    lifetime: Duration,
) -> Result<CertifiedKeyPem, Error> {
    let key = new_key_pair()?;
    let certificate = certify(authority_key, identity, &key, now, lifetime)?;
    Ok(CertifiedKeyPem { certificate, key: key.serialize_pem() })
}

/// A locally generated key pair.
#[derive(derive_more::Debug)]
#[debug("GeneratedKey")]
pub struct GeneratedKey {
    /// The private key, as PKCS#8 PEM.
    pub key: String,
    /// The public key, as an uncompressed P-256 point.
    pub public_key: Vec<u8>,
}

/// Generates a key pair whose certificate will be issued elsewhere.
pub fn generate_key() -> Result<GeneratedKey, Error> {
    let key = new_key_pair()?;
    Ok(GeneratedKey { key: key.serialize_pem(), public_key: key.public_key_raw().to_vec() })
}

/// Generates a P-256 key, the only kind that an inviter certifies.
fn new_key_pair() -> Result<KeyPair, Error> {
    KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(Error::certificate)
}

// The length and first byte of an uncompressed P-256 point (SEC 1, section 2.3.3).
const POINT_BYTES: usize = 65;
const UNCOMPRESSED_POINT_TAG: u8 = 4;

/// Checks only the encoding. A point off the curve passes, but yields a useless certificate.
pub(super) fn check_public_key(bytes: &[u8]) -> Result<(), Error> {
    if bytes.len() == POINT_BYTES && bytes.first() == Some(&UNCOMPRESSED_POINT_TAG) {
        Ok(())
    } else {
        Err(Error::Key("not an uncompressed P-256 point".into()))
    }
}

/// A public key without its private key.
struct RawPublicKey<'a>(&'a [u8]);

impl PublicKeyData for RawPublicKey<'_> {
    fn der_bytes(&self) -> &[u8] {
        self.0
    }

    fn algorithm(&self) -> &'static SignatureAlgorithm {
        &PKCS_ECDSA_P256_SHA256
    }
}

/// Like [`issue`], but certifies an existing public key and returns only the PEM certificate.
pub fn sign(
    authority_key: &str,
    identity: &Identity,
    public_key: &[u8],
    now: SystemTime,
    lifetime: Duration,
) -> Result<String, Error> {
    check_public_key(public_key)?;
    certify(authority_key, identity, &RawPublicKey(public_key), now, lifetime)
}

/// Issues the certificate of an inviter, the server that enrolls a new node. It is valid only for
/// this DNS name.
pub(super) fn issue_inviter(
    authority_key: &str,
    cluster: &str,
    name: &str,
    now: SystemTime,
    lifetime: Duration,
) -> Result<CertifiedKeyPem, Error> {
    let key = new_key_pair()?;
    let mut params = leaf_params(cluster, name, now, lifetime)?;
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];

    let issuer = issuer(authority_key, cluster, now)?;
    let certificate = params.signed_by(&key, &issuer).map_err(Error::certificate)?;
    Ok(CertifiedKeyPem { certificate: certificate.pem(), key: key.serialize_pem() })
}

/// Signs a certificate with the identity as its URI name. It serves both ends of a connection.
fn certify(
    authority_key: &str,
    identity: &Identity,
    public_key: &impl PublicKeyData,
    now: SystemTime,
    lifetime: Duration,
) -> Result<String, Error> {
    let cluster = &identity.cluster;
    let mut params = leaf_params(cluster, &Identity::server_name(cluster), now, lifetime)?;
    let name = identity.to_string().try_into().map_err(Error::certificate)?;
    params.subject_alt_names.push(SanType::URI(name));
    params.extended_key_usages =
        vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];

    let issuer = issuer(authority_key, cluster, now)?;
    Ok(params.signed_by(public_key, &issuer).map_err(Error::certificate)?.pem())
}

fn issuer(
    authority_key: &str,
    cluster: &str,
    now: SystemTime,
) -> Result<Issuer<'static, KeyPair>, Error> {
    let authority = KeyPair::from_pem(authority_key).map_err(|e| Error::Key(e.to_string()))?;
    Ok(Issuer::new(authority_params(cluster, now), authority))
}

/// Builds the parameters common to all leaf certificates.
fn leaf_params(
    cluster: &str,
    dns_name: &str,
    now: SystemTime,
    lifetime: Duration,
) -> Result<CertificateParams, Error> {
    let mut params = CertificateParams::new([dns_name.to_owned()]).map_err(Error::certificate)?;
    params.distinguished_name = subject(cluster);
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.use_authority_key_identifier_extension = true;
    params.not_before = (now - BACKDATE).into();
    params.not_after = (now + lifetime).into();
    Ok(params)
}
