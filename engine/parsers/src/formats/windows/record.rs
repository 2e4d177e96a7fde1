//! Builds an event from the flat fields of a Windows record.
//!
//! Event types and exporters name the same thing differently, so most lookups try several keys in
//! order. `draft.typed` counts the fields that became typed fields, for the coverage statistics.

use super::codes;
use super::layouts::Provider;
use crate::error::Error;
use crate::json::Fields;
use crate::record::{EventDraft, Parsed};
use crate::value::ValueExt;
use Key::*;
use domain::event::{AuthActivity, AuthOutcome, Authentication, Body, Value};
use domain::{Host, Text};

/// The domains of built-in local accounts such as `SYSTEM`. Treating them as one account across
/// machines would look like lateral movement.
const LOCAL_DOMAINS: [&str; 3] = ["NT AUTHORITY", "Window Manager", "Font Driver Host"];

macro_rules! keys {
    ($($key:ident = $name:literal,)*) => {
        /// A field that the typed part of an event depends on.
        #[derive(Clone, Copy, PartialEq, Eq)]
        enum Key {
            $($key,)*
        }

        impl Key {
            const COUNT: usize = [$($name,)*].len();

            #[inline]
            fn parse(name: &str) -> Option<Self> {
                match name {
                    $($name => Some(Self::$key),)*
                    _ => None,
                }
            }
        }
    };
}

keys! {
    EventId = "EventID",
    Channel = "Channel",
    ProviderName = "Provider_Name",
    SystemTime = "SystemTime",
    TimeCreated = "TimeCreated",
    AtTimestamp = "@timestamp",
    EventTime = "EventTime",
    TimeGenerated = "TimeGenerated",
    Timestamp = "timestamp",
    UtcTime = "UtcTime",
    User = "User",
    UserName = "UserName",
    SubjectUserName = "SubjectUserName",
    TargetUserName = "TargetUserName",
    TargetDomainName = "TargetDomainName",
    SourceIp = "SourceIp",
    IpAddress = "IpAddress",
    ClientAddress = "ClientAddress",
    SourceAddress = "SourceAddress",
    ClientIp = "ClientIP",
    SourcePort = "SourcePort",
    IpPort = "IpPort",
    DestinationIp = "DestinationIp",
    DestAddress = "DestAddress",
    DestinationPort = "DestinationPort",
    DestPort = "DestPort",
    Computer = "Computer",
    ComputerName = "ComputerName",
    Hostname = "Hostname",
    EcsHostName = "host.name",
    AuthenticationPackageName = "AuthenticationPackageName",
    Status = "Status",
    SubStatus = "SubStatus",
}

/// The fields of a record under the event log's names, which become the event's untyped fields.
pub(super) struct Record {
    fields: Fields,
    /// The index of the first field with each key.
    indices: [Option<u32>; Key::COUNT],
}

impl Record {
    pub(super) fn new(fields: Fields) -> Self {
        let mut indices = [None; Key::COUNT];
        for (at, (name, _)) in (0..).zip(&fields) {
            if let Some(key) = Key::parse(name) {
                indices[key as usize].get_or_insert(at);
            }
        }
        Self { fields, indices }
    }

    #[inline]
    fn index(&self, key: Key) -> Option<usize> {
        Some(self.indices[key as usize]? as usize)
    }

    #[inline]
    fn get(&self, key: Key) -> Option<&Value> {
        let (_, value) = &self.fields[self.index(key)?];
        Some(value)
    }

    #[inline]
    fn get_str(&self, key: Key) -> Option<&str> {
        self.get(key)?.as_str()
    }

    /// Returns the text of the first of `keys` that is neither empty nor a placeholder.
    fn text(&self, keys: &[Key]) -> Option<Text> {
        let is_set = |text: &Text| !matches!(text.as_str(), "-" | "N/A");
        keys.iter().find_map(|key| self.get(*key)?.text().filter(is_set))
    }

    fn event_id(&self) -> Option<u64> {
        self.get(EventId)?.count().ok()?
    }

    fn provider(&self, event_id: u64) -> Provider {
        Provider::new(self.get_str(Channel), self.get_str(ProviderName), event_id)
    }

    /// Builds the event. `utc_offset`, in seconds, applies to NXLog's `EventTime`, the only local
    /// time.
    pub(super) fn into_event(mut self, utc_offset: i32) -> Result<Parsed, Error> {
        let event_id = self.event_id();
        // Exporters write the ID and the codes as text or as numbers. Rules get one form.
        if let Some(id) = event_id
            && let Some(at) = self.index(EventId)
        {
            let (_, logged_id) = &mut self.fields[at];
            *logged_id = Value::Int(id as i64);
            let provider = self.provider(id);
            codes::normalize(&mut self.fields, provider, id);
        }

        let mut draft = EventDraft::new(self.body(event_id));
        let times = [SystemTime, TimeCreated, AtTimestamp, EventTime, TimeGenerated, Timestamp];
        let time_key = times.into_iter().find(|key| self.index(*key).is_some());
        let offset = if time_key == Some(EventTime) { utc_offset } else { 0 };
        // Sysmon's `UtcTime` is the last resort. Unlike the others, it is not removed below.
        draft.time =
            self.get(time_key.unwrap_or(UtcTime)).map(|time| time.time(offset)).transpose()?;
        self.fill_user_and_endpoints(&mut draft)?;

        let service = self.service();
        // This comes last, because it invalidates the indices.
        if let Some(at) = time_key.and_then(|key| self.index(key)) {
            self.fields.remove(at);
            draft.typed += 1;
        }
        draft.add_extras(self.fields);
        draft.finish("windows", &service)
    }

    fn host(&self, keys: &[Key]) -> Option<Host> {
        self.text(keys).map(|text| Host::parse(&text))
    }

    fn port(&self, keys: [Key; 2]) -> Result<Option<u16>, Error> {
        let is_set = |value: &&Value| value.text().is_some_and(|text| text != "-");
        let value = keys.into_iter().find_map(|key| self.get(key).filter(is_set));
        value.map_or(Ok(None), Value::port)
    }

    /// Returns the account that acted, or for a logon the one that logged on, its target.
    fn user(&self, is_logon: bool) -> Option<Text> {
        if !is_logon {
            return self.text(&[User, SubjectUserName, TargetUserName, UserName]);
        }

        let is_local =
            |domain| LOCAL_DOMAINS.iter().any(|local| local.eq_ignore_ascii_case(domain));
        if self.get_str(TargetDomainName).is_some_and(is_local) {
            return None;
        }
        self.text(&[TargetUserName, User])
    }

    /// Sets the account, source and destination. Without a destination address, the destination is
    /// the machine that wrote the record.
    fn fill_user_and_endpoints(&self, draft: &mut EventDraft) -> Result<(), Error> {
        let is_logon = matches!(draft.body, Body::Authentication(_));
        draft.user = self.user(is_logon);

        draft.src_host = self.host(&[SourceIp, IpAddress, ClientAddress, SourceAddress]);
        if is_logon && draft.src_host.as_ref().is_some_and(Host::is_loopback) {
            // A local logon. The machine itself is set as the destination below.
            draft.src_host = None;
        }
        if draft.src_host.is_some() {
            draft.src_port = self.port([SourcePort, IpPort])?.filter(|port| *port != 0);
        } else if let Some(client) = self.text(&[ClientIp]) {
            // Remote Desktop appends the port to the address.
            let (address, port) = client.rsplit_once(':').unwrap_or((&client, ""));
            draft.src_host = Some(Host::parse(address.trim_matches(['[', ']'])));
            draft.src_port = port.parse().ok();
        }

        draft.dst_host = self.host(&[DestinationIp, DestAddress]);
        if draft.dst_host.is_some() {
            draft.dst_port = self.port([DestinationPort, DestPort])?;
        } else {
            draft.dst_host = self.host(&[Computer, ComputerName, Hostname, EcsHostName]);
        }

        draft.typed += u32::from(draft.user.is_some()) + u32::from(draft.dst_host.is_some());
        Ok(())
    }

    /// Returns an authentication body for Security log logons, logoffs and failed logons.
    fn body(&self, event_id: Option<u64>) -> Body {
        let (activity, outcome) = match event_id {
            _ if self.get_str(Channel) != Some("Security") => return Body::Generic,
            Some(4624) => (AuthActivity::Logon, AuthOutcome::Success),
            Some(4625) => (AuthActivity::Logon, AuthOutcome::Failure),
            Some(4634 | 4647) => (AuthActivity::Logoff, AuthOutcome::Success),
            Some(4648) => (AuthActivity::Switch, AuthOutcome::Unknown),
            _ => return Body::Generic,
        };

        // NTSTATUS STATUS_NO_SUCH_USER
        let is_no_such_user =
            |key| self.get_str(key).is_some_and(|code| code.eq_ignore_ascii_case("0xc0000064"));
        Body::Authentication(Box::new(Authentication {
            activity,
            outcome,
            service: Some("windows".into()),
            method: self.text(&[AuthenticationPackageName]),
            invalid_user: is_no_such_user(Status) || is_no_such_user(SubStatus),
            attempts: 1,
            ..Authentication::default()
        }))
    }

    /// Returns Sigma's service name for the channel, falling back to the provider.
    fn service(&self) -> Text {
        match self.get_str(Channel) {
            // These have nearly all events.
            Some("Security") => Text::const_new("security"),
            Some("System") => Text::const_new("system"),
            Some("Application") => Text::const_new("application"),
            Some("Microsoft-Windows-Sysmon/Operational") => Text::const_new("sysmon"),
            _ => service_name(&self.text(&[Channel, ProviderName]).unwrap_or_default()),
        }
    }
}

fn service_name(channel: &str) -> Text {
    let lower = channel.to_ascii_lowercase();
    let service = match lower.as_str() {
        "" => "unknown",
        "windows powershell" => "powershell-classic",
        "microsoft-windows-powershell/operational" | "powershellcore/operational" => "powershell",
        "microsoft-windows-windows defender/operational" => "windefend",
        "microsoft-windows-wmi-activity/operational" => "wmi",
        "microsoft-windows-codeintegrity/operational" => "codeintegrity-operational",
        "microsoft-windows-security-mitigations/kernel mode"
        | "microsoft-windows-security-mitigations/user mode" => "security-mitigations",
        "microsoft-windows-windows firewall with advanced security/firewall" => "firewall-as",
        "microsoft-windows-driverframeworks-usermode/operational" => "driver-framework",
        "microsoft-windows-printservice/admin" => "printservice-admin",
        "microsoft-windows-printservice/operational" => "printservice-operational",
        "microsoft-windows-smbclient/security" => "smbclient-security",
        "microsoft-windows-smbclient/connectivity" => "smbclient-connectivity",
        "microsoft-windows-smbserver/connectivity" => "smbserver-connectivity",
        "microsoft-windows-ldap-client/debug" => "ldap",
        "microsoft-windows-dns-client/operational" => "dns-client",
        "microsoft-windows-appxdeploymentserver/operational" => "appxdeployment-server",
        "microsoft-windows-security-auditing" => "security",
        // `Microsoft-Windows-Sysmon/Operational` becomes `sysmon`, and `DNS Server` `dns-server`.
        other => {
            let name = other.strip_prefix("microsoft-windows-").unwrap_or(other);
            return name.split('/').next().unwrap_or(name).replace(' ', "-").into();
        }
    };
    service.into()
}
