//! Extracts the validity period of a certificate.

use super::error::Error;
use rustls::pki_types::{CertificateDer, UnixTime};
use std::ops::Range;
use std::time::{Duration, SystemTime};
use webpki::{EndEntityCert, Error as Refusal, KeyUsage};

/// Returns a certificate's validity period. webpki exposes these times only in its errors, and
/// checks them before the issuer, so this verifies the certificate at the earliest and latest
/// possible times.
pub(super) fn validity(certificate: &CertificateDer<'_>) -> Result<Range<SystemTime>, Error> {
    let bad = |why: Refusal| Error::Certificate(why.to_string());
    let parsed = EndEntityCert::try_from(certificate).map_err(bad)?;
    let wrong_at = |seconds| {
        let time = UnixTime::since_unix_epoch(Duration::from_secs(seconds));
        parsed.verify_for_usage(&[], &[], &[], time, KeyUsage::client_auth(), None, None).err()
    };
    let at = |time: UnixTime| SystemTime::UNIX_EPOCH + Duration::from_secs(time.as_secs());
    match (wrong_at(0), wrong_at(u64::MAX)) {
        (
            Some(Refusal::CertNotValidYet { not_before, .. }),
            Some(Refusal::CertExpired { not_after, .. }),
        ) => Ok(at(not_before)..at(not_after)),
        _ => Err(Error::Certificate("it does not say from when until when it is valid".into())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fabric::{Credentials, Identity, authority};

    #[test]
    fn a_certificate_says_when_it_ends() {
        let now = SystemTime::UNIX_EPOCH + Duration::from_secs(1_800_000_000);
        let made = authority::found("acme", now).unwrap();
        let node = Identity::node("acme", "eu", "eu-1").unwrap();
        for days in [1, 90, 3_650] {
            let life = Duration::from_secs(days * 24 * 3_600);
            let issued = authority::issue(&made.key, &node, now, life).unwrap();
            let shown = Credentials::of_pem(&made.certificate, &issued.certificate, &issued.key);
            let valid = shown.unwrap().valid().clone();
            assert!(valid.start < now && valid.end == now + life, "{valid:?}");
        }
    }
}
