//! A `jsonwebtoken` crypto provider backed by ring, which TLS already uses. It only verifies
//! signatures, and implements only the three accepted algorithms.

use jsonwebtoken::crypto::{CryptoProvider, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::{ErrorKind, Result};
use jsonwebtoken::signature::{Error, Verifier};
use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey, DecodingKeyKind};
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, ED25519, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents,
    UnparsedPublicKey, VerificationAlgorithm,
};

/// The accepted JWT algorithms. Shared-secret algorithms and `none` are deliberately excluded.
pub const ACCEPTED_ALGORITHMS: [Algorithm; 3] =
    [Algorithm::EdDSA, Algorithm::ES256, Algorithm::RS256];

static PROVIDER: CryptoProvider = CryptoProvider {
    signer_factory: |_, _| Err(ErrorKind::UnsupportedAlgorithm.into()),
    verifier_factory: verifier,
    key_utils: KeyUtils::new_unimplemented(),
};

pub fn install() {
    // Fails harmlessly if another API instance has already installed it.
    let _already_installed = PROVIDER.install_default().is_err();
}

struct RingVerifier {
    algorithm: Algorithm,
    key: DecodingKey,
}

fn verifier(algorithm: &Algorithm, key: &DecodingKey) -> Result<Box<dyn JwtVerifier>> {
    let matches_key = matches!(
        (algorithm, key.family()),
        (Algorithm::EdDSA, AlgorithmFamily::Ed)
            | (Algorithm::ES256, AlgorithmFamily::Ec)
            | (Algorithm::RS256, AlgorithmFamily::Rsa)
    );
    if !matches_key {
        return Err(ErrorKind::InvalidAlgorithm.into());
    }
    Ok(Box::new(RingVerifier { algorithm: *algorithm, key: key.clone() }))
}

impl JwtVerifier for RingVerifier {
    fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}

impl Verifier<Vec<u8>> for RingVerifier {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> std::result::Result<(), Error> {
        let verify_with = |algorithm: &'static dyn VerificationAlgorithm, key: &[u8]| {
            UnparsedPublicKey::new(algorithm, key).verify(message, signature)
        };

        let verified = match (self.algorithm, self.key.kind()) {
            (Algorithm::EdDSA, DecodingKeyKind::SecretOrDer(key)) => verify_with(&ED25519, key),
            (Algorithm::ES256, DecodingKeyKind::SecretOrDer(key)) => {
                verify_with(&ECDSA_P256_SHA256_FIXED, key)
            }
            (Algorithm::RS256, DecodingKeyKind::RsaModulusExponent { n, e }) => {
                let key = RsaPublicKeyComponents { n, e };
                key.verify(&RSA_PKCS1_2048_8192_SHA256, message, signature)
            }
            _ => return Err(Error::new()),
        };
        verified.map_err(|_| Error::new())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use jsonwebtoken::crypto::verify;

    /// A 2,048-bit RSA modulus, followed by a signature that OpenSSL made with that key.
    const MODULUS: &str = "\
     jwu1vKElCE5AGJ189LRVoS7cUAEu0GZimcpFAs_INUbd1Xz3ImfWoLur_F_XjtCfK-36bkObNEHpNFX5LHa-KJ2C\
     2fy3jffa0e6N_IH5OZ8csomF02kS5qog78tC_1YFBUGe6b1qVOBlusgdoXDp8NJORx1fBF5HRnt6dtD6HNV6yBrc\
     MAjuBoljN4zQtWZ4w_ZHc055oY4CIDnMwfZ2sYAPX-i17y9e8itvdMCLn9te26pqqfQXCJeG97PUqCoHQHBrpygr\
     nn7id241_pO1dnngvDiDylnnjcBy1ADGcms_sMeN5Q6owFDHL_crkzHvcXArWxBAYv2OLIcdJBzsew";
    const SIGNATURE: &str = "\
     TFidkVD_jSMC5xCnKAT8CB8ODKty9bH8hKW23XwZQpL5PhNlx5tfbauYoAGECsPBEHw1zQ2Cj-0AlyTS66InwDCP\
     1kYbqpRoRwxlxyThUL_rXJ_-gI4OjTTXoGVeon8aXrCzgG1sGWe0IZZ-mF-OyJPkrrm_d24d5UcwRQTJGBHWJU9v\
     ILnit2wXbGaiHrWxWAy2B_lkXk_K6IAONhs9cg-m2ddchdhlj27dRQ7WIhshRNOkoWLn96c4KtMez5i1E9EEJ1RF\
     lQI-lBbecZd7Jzd2L8rev03sKGseGJnGDdLl3B1_2bPHMDwarhI7Mmvpg1w6qtzTd57LZqDF7XJz3Q";

    #[test]
    fn openssl_rsa_signature_verifies_only_as_rs256() {
        install();
        let key = DecodingKey::from_rsa_components(MODULUS, "AQAB").unwrap();
        let check = |message: &[u8], kind| verify(SIGNATURE, message, &key, kind);
        assert_eq!(check(b"eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiI3In0", Algorithm::RS256), Ok(true));
        assert_eq!(check(b"eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiI3Ink", Algorithm::RS256), Ok(false));
        for other in [Algorithm::HS256, Algorithm::RS384, Algorithm::ES256] {
            assert!(check(b"eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiI3In0", other).is_err(), "{other:?}");
        }
    }
}
