//! TLS settings of outbound connections: private CAs, pinned certificates and client certificates.

use crate::files;
use ring::digest::{SHA256, digest};
use rustls::CertificateError::{BadEncoding, BadSignature};
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls13_signature_with_raw_key};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{
    CertificateDer, PrivateKeyDer, ServerName, SubjectPublicKeyInfoDer, UnixTime,
};
use rustls::{ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme};
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::sync::Arc;
use utoipa::ToSchema;

/// Returns the algorithms of every TLS connection outside the cluster's transport.
#[expect(deprecated, reason = "the post-quantum provider would add aws-lc to the build")]
pub fn crypto_provider() -> rustls::crypto::CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// The TLS settings for one destination. By default, the CAs of the node's system are trusted.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema, derive_more::Debug)]
#[serde(default, deny_unknown_fields)]
#[debug("TlsOptions({:?})", self.pin)]
pub struct TlsOptions {
    /// Further CA certificates to trust, in PEM.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub authorities: Option<String>,
    /// The SHA-256 fingerprint of the only server certificate to accept, in hexadecimal. Its
    /// issuer, names and dates are not checked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pin: Option<String>,
    /// The client certificate chain in PEM, leaf first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub certificate: Option<String>,
    /// The client certificate's private key in PEM.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// Whether `authorities` replace the system's CAs.
    #[serde(skip)]
    pub is_exclusive: bool,
}

/// The PEM files for the fields of [`TlsOptions`] with the same names.
#[derive(Clone, Copy, Debug, Default)]
pub struct TlsFiles<'a> {
    pub authorities: Option<&'a Path>,
    pub certificate: Option<&'a Path>,
    pub key: Option<&'a Path>,
}

/// The reason why TLS settings cannot be used. It contains no secrets.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum TlsError {
    #[error("`key` holds no private key in PEM")]
    NoKey,
    #[error("a client `certificate` and its `key` must be set together")]
    IncompleteIdentity,
    #[error("`pin` must be a SHA-256 fingerprint: 64 hexadecimal digits")]
    InvalidPin,
    #[error("`{field}` holds no certificate in PEM")]
    NoCertificate { field: &'static str },
    #[error("invalid client certificate or key: {0}")]
    InvalidIdentity(rustls::Error),
    #[error("{0}")]
    Versions(rustls::Error),
}

impl TlsOptions {
    pub fn from_files(paths: TlsFiles<'_>) -> Result<Self, files::Error> {
        let read = |path: Option<&Path>| path.map(files::read).transpose();
        Ok(Self {
            authorities: read(paths.authorities)?,
            certificate: read(paths.certificate)?,
            key: read(paths.key)?,
            ..Self::default()
        })
    }

    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the settings for a related server, such as a token endpoint: the same CAs only.
    #[must_use]
    pub fn authorities_only(&self) -> Self {
        Self { authorities: self.authorities.clone(), ..Self::default() }
    }

    /// Validates the settings. Errors contain no secrets.
    pub fn check(&self) -> Result<(), TlsError> {
        // The system's CAs are slow to load and irrelevant here.
        Self { is_exclusive: true, ..self.clone() }.client_config().map(drop)
    }

    pub fn client_config(&self) -> Result<ClientConfig, TlsError> {
        let verifier = self.verifier()?;
        let builder = ClientConfig::builder_with_provider(Arc::clone(&verifier.provider))
            .with_safe_default_protocol_versions()
            .map_err(TlsError::Versions)?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier));

        match (&self.certificate, &self.key) {
            (None, None) => Ok(builder.with_no_client_auth()),
            (Some(chain), Some(key)) => {
                let key =
                    PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(|_| TlsError::NoKey)?;
                builder
                    .with_client_auth_cert(parse_certificates("certificate", chain)?, key)
                    .map_err(TlsError::InvalidIdentity)
            }
            _ => Err(TlsError::IncompleteIdentity),
        }
    }

    /// Returns the fingerprints of the server certificates that need no CA.
    pub fn trusted_fingerprints(&self) -> Result<Vec<String>, TlsError> {
        let Some(pin) = &self.pin else {
            // A server may present a configured CA certificate as its own, self-signed one. Path
            // validation refuses a CA as the leaf, so these are accepted by fingerprint.
            return Ok(self.parse_authorities()?.iter().map(|der| fingerprint(der)).collect());
        };

        // OpenSSL prints `sha256 Fingerprint=AB:CD:…`.
        let digits = pin.rsplit('=').next().unwrap_or_default().trim().replace(':', "");
        if digits.len() != 64 || !digits.bytes().all(|digit| digit.is_ascii_hexdigit()) {
            return Err(TlsError::InvalidPin);
        }
        Ok(vec![digits.to_ascii_lowercase()])
    }

    pub fn parse_authorities(&self) -> Result<Vec<CertificateDer<'static>>, TlsError> {
        let parse = |pem| parse_certificates("authorities", pem);
        self.authorities.as_deref().map_or(Ok(Vec::new()), parse)
    }

    fn verifier(&self) -> Result<Verifier, TlsError> {
        let provider = Arc::new(crypto_provider());
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(self.parse_authorities()?);
        if !self.is_exclusive && self.pin.is_none() {
            roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        }

        let paths = WebPkiServerVerifier::builder_with_provider(roots.into(), provider.clone());
        let paths = match self.pin {
            Some(_) => Err("it is not the pinned certificate"),
            None => paths.build().map_err(|_| "no CA is trusted; install ca-certificates"),
        };
        Ok(Verifier { fingerprints: self.trusted_fingerprints()?, paths, provider })
    }
}

/// Returns the SHA-256 fingerprint of a certificate in DER.
pub fn fingerprint(certificate: &[u8]) -> String {
    formatting::hex(digest(&SHA256, certificate).as_ref())
}

fn parse_certificates(
    field: &'static str,
    pem: &str,
) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let parsed: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    match parsed {
        Ok(certificates) if !certificates.is_empty() => Ok(certificates),
        _ => Err(TlsError::NoCertificate { field }),
    }
}

/// Returns a certificate's key. Unlike rustls, this also reads X.509 version 1, which the default
/// certificates of many appliances use.
fn public_key(
    certificate: &CertificateDer<'_>,
) -> Result<SubjectPublicKeyInfoDer<'static>, rustls::Error> {
    let parsed = webpki::anchor_from_trusted_cert(certificate).map_err(|_| BadEncoding)?;

    // The parser strips the header of the DER sequence, so restore it: the tag 0x30 and the length.
    // A length of 128 or more is preceded by 0x80 plus the number of its bytes.
    let contents: &[u8] = &parsed.subject_public_key_info;
    let header = match u16::try_from(contents.len()).map_err(|_| BadEncoding)?.to_be_bytes() {
        [0, length @ ..0x80] => vec![0x30, length],
        [0, length] => vec![0x30, 0x81, length],
        [high, low] => vec![0x30, 0x82, high, low],
    };
    Ok([&header, contents].concat().into())
}

/// Accepts a certificate by its fingerprint, or else by a path to a CA.
#[derive(Debug)]
struct Verifier {
    fingerprints: Vec<String>,
    /// The validator of paths, or the reason why there is none.
    paths: Result<Arc<WebPkiServerVerifier>, &'static str>,
    provider: Arc<CryptoProvider>,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let fingerprint = fingerprint(leaf);
        if self.fingerprints.contains(&fingerprint) {
            return Ok(ServerCertVerified::assertion());
        }

        let verified = match &self.paths {
            Ok(paths) => paths
                .verify_server_cert(leaf, intermediates, name, ocsp, now)
                .map_err(|error| error.to_string()),
            Err(reason) => Err(reason.to_string()),
        };
        verified.map_err(|reason| {
            rustls::Error::General(format!(
                "the server's certificate is not trusted ({reason}). Add its CA with \
                 `--authorities FILE`, or as `authorities` in the settings. A channel or an \
                 integration can `pin` the certificate instead; its SHA-256 fingerprint is \
                 {fingerprint}"
            ))
        })
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let key = public_key(leaf)?;
        let key = webpki::RawPublicKeyEntity::try_from(&key).map_err(|_| BadEncoding)?;

        // In TLS 1.2, a scheme does not name the curve, so it maps to several algorithms.
        let schemes = self.provider.signature_verification_algorithms.mapping.iter();
        let is_valid = schemes
            .filter(|(scheme, _)| *scheme == signature.scheme)
            .flat_map(|(_, algorithms)| *algorithms)
            .any(|algorithm| {
                key.verify_signature(*algorithm, message, signature.signature()).is_ok()
            });
        if !is_valid {
            return Err(BadSignature.into());
        }
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls13_signature_with_raw_key(message, &public_key(leaf)?, signature, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pin_is_accepted_as_openssl_prints_it() {
        let pinned = |pin: String| TlsOptions { pin: Some(pin), ..TlsOptions::default() };
        let printed = format!("sha256 Fingerprint={}AB\n", "AB:".repeat(31));
        assert_eq!(pinned(printed).trusted_fingerprints(), Ok(vec!["ab".repeat(32)]));
        assert!(
            pinned("ab".repeat(20)).check().unwrap_err().to_string().contains("64 hexadecimal")
        );
    }

    #[test]
    fn invalid_pem_is_rejected_without_quoting_it() {
        let text = || Some("secret".to_owned());
        for options in [
            TlsOptions { authorities: text(), ..TlsOptions::default() },
            TlsOptions { key: text(), ..TlsOptions::default() },
            TlsOptions { key: text(), certificate: text(), ..TlsOptions::default() },
        ] {
            assert!(!format!("{} {options:?}", options.check().unwrap_err()).contains("secret"));
        }
    }
}
