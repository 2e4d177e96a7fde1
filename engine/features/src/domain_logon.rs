//! Recognizes the password checks of a Windows domain controller, in its own log or in Zeek's.
//!
//! They are not logons to the controller, so they stay generic events. They are often the only
//! record of a spray, because Kerberos contacts no other server.

use domain::Event;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::Value;

/// The Kerberos errors for an unknown account and a wrong password (RFC 4120, section 7.5.9), and
/// the NTSTATUS codes for those and for an unspecified logon failure.
const FAILURES: [u64; 5] = [0x6, 0x18, 0xc000_0064, 0xc000_006a, 0xc000_006d];

/// Zeek's names of those two Kerberos errors.
const KERBEROS_FAILURES: [&str; 2] = ["KDC_ERR_C_PRINCIPAL_UNKNOWN", "KDC_ERR_PREAUTH_FAILED"];

const SMB_PORTS: [u16; 2] = [139, 445];

/// Arbitrary salt that keeps a sensor's records apart from the controller's own of the same check.
const SENSOR_SALT: u64 = 0x7a65_656b;

/// A ticket request (4768, 4771) or an NTLM validation (4776) of a user account.
#[derive(Clone, Copy)]
pub struct DomainLogon {
    /// A hash of the client's address or name.
    pub client: u64,
    pub account: u64,
    pub is_success: bool,
}

/// Windows ignores the case of names.
fn name_hash(name: &str) -> u64 {
    mix64(hash_bytes(name.to_lowercase().as_bytes()))
}

impl DomainLogon {
    /// Returns the password check in an event, or `None` if it is none.
    #[inline]
    pub fn of(event: &Event) -> Option<Self> {
        match event.origin.service.as_str() {
            "security" => Self::of_security_log(event),
            "kerberos" | "ntlm" if event.origin.product == "zeek" => Self::of_zeek_log(event),
            _ => None,
        }
    }

    fn of_zeek_log(event: &Event) -> Option<Self> {
        let text = |name| event.extra(name).and_then(Value::as_str);
        let is_success = match event.extra("success") {
            Some(Value::Bool(is_success)) => *is_success,
            // An SMB server rejects a password in its own header, without an NTLM result.
            _ if event.origin.service == "ntlm"
                && SMB_PORTS.contains(&event.dst.as_ref()?.port?) =>
            {
                false
            }
            _ => return None,
        };
        // Only the first exchange of Kerberos checks a password.
        let is_check = event.origin.service == "ntlm"
            || (text("request_type")? == "AS"
                && (is_success || KERBEROS_FAILURES.contains(&text("error_msg")?)));

        let account = event.user.as_deref().filter(|name| is_check && !name.ends_with('$'))?;
        let client = mix64(event.src.as_ref()?.host.hash64() ^ SENSOR_SALT);
        Some(Self { client, account: name_hash(account), is_success })
    }

    fn of_security_log(event: &Event) -> Option<Self> {
        let text = |name| event.extra(name).and_then(Value::as_str);
        let number = |name| match event.extra(name)? {
            Value::Int(number) => u64::try_from(*number).ok(),
            _ => match text(name)?.strip_prefix("0x") {
                Some(digits) => u64::from_str_radix(digits, 16).ok(),
                None => text(name)?.parse().ok(),
            },
        };

        let client = match number("EventID")? {
            4768 | 4771 => event.src.as_ref()?.host.hash64(),
            4776 => name_hash(text("Workstation").filter(|name| !matches!(*name, "" | "-"))?),
            _ => return None,
        };
        // A status of 0 is a success. Errors other than a wrong name or password are ignored.
        let status = number("Status").filter(|code| *code == 0 || FAILURES.contains(code))?;
        // The names of machine accounts end in `$`.
        let account = text("TargetUserName").filter(|name| !name.ends_with('$'))?;
        Some(Self { client, account: name_hash(account), is_success: status == 0 })
    }
}
