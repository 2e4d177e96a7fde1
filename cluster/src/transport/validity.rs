//! Extracts the validity period of a certificate.

use super::error::Error;
use domain::Timestamp;
use rustls::pki_types::{CertificateDer, UnixTime};
use std::ops::Range;
use std::time::{Duration, SystemTime};
use webpki::{EndEntityCert, Error as Refusal, KeyUsage};

/// Certificates are backdated by this much to tolerate clock skew.
pub(super) const BACKDATE: Duration = Duration::from_secs(3600);

/// Returns when the leaf of a chain was issued, to the second. An unknown time counts as the
/// earliest, so that every revocation covers it.
pub(super) fn issue_time(chain: Option<&[CertificateDer<'_>]>) -> Timestamp {
    let since_epoch = chain
        .and_then(|chain| validity(chain.first()?).ok())
        .and_then(|period| (period.start + BACKDATE).duration_since(SystemTime::UNIX_EPOCH).ok());
    Timestamp::from_micros(since_epoch.map_or(0, |elapsed| elapsed.as_micros() as i64))
}

/// Returns a certificate's validity period. webpki exposes these times only in its errors, and
/// checks them before the issuer, so this verifies the certificate at the earliest and latest
/// possible times.
pub(super) fn validity(certificate: &CertificateDer<'_>) -> Result<Range<SystemTime>, Error> {
    let parsed = EndEntityCert::try_from(certificate).map_err(Error::certificate)?;
    let error_at = |seconds| {
        let time = UnixTime::since_unix_epoch(Duration::from_secs(seconds));
        // No algorithms, authorities or intermediates are needed to get as far as the time check.
        parsed.verify_for_usage(&[], &[], &[], time, KeyUsage::client_auth(), None, None).err()
    };
    let at = |time: UnixTime| SystemTime::UNIX_EPOCH + Duration::from_secs(time.as_secs());

    match (error_at(0), error_at(u64::MAX)) {
        (
            Some(Refusal::CertNotValidYet { not_before, .. }),
            Some(Refusal::CertExpired { not_after, .. }),
        ) => Ok(at(not_before)..at(not_after)),
        _ => Err(Error::Certificate("no validity period".into())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::transport::{Credentials, Identity, authority};

    #[test]
    fn validity_matches_issued_lifetime() {
        let now = SystemTime::UNIX_EPOCH + Duration::from_secs(1_800_000_000);
        let ca = authority::create("acme", now).unwrap();
        let node = Identity::node("acme", "eu", "eu-1").unwrap();
        for days in [1, 90, 3_650] {
            let lifetime = Duration::from_secs(days * 24 * 3_600);
            let issued = authority::issue(&ca.key, &node, now, lifetime).unwrap();
            let credentials =
                Credentials::from_pem(&ca.certificate, &issued.certificate, &issued.key);
            let valid = credentials.unwrap().validity().clone();
            assert!(valid.start < now && valid.end == now + lifetime, "{valid:?}");
        }
    }
}
