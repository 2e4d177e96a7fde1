//! The order of the data fields of common events, for exports that omit their names.

use crate::json::{self, Fields};

/// The providers whose events have known fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Provider {
    Security,
    Sysmon,
    PowerShell,
    ServiceControl,
    Other,
}

impl Provider {
    pub(super) fn from_fields(flat: &Fields, event_id: u64) -> Self {
        Self::new(json::get_str(flat, "Channel"), json::get_str(flat, "Provider_Name"), event_id)
    }

    /// Identifies the provider by the channel, or else by its name.
    pub(super) fn new(channel: Option<&str>, name: Option<&str>, event_id: u64) -> Self {
        let named = |text: Option<&str>| match text? {
            // Other programs also write to the Security log, with other IDs.
            "Security" | "Microsoft-Windows-Security-Auditing" => {
                matches!(event_id, 1100..=1108 | 4608..=6424).then_some(Self::Security)
            }
            "Microsoft-Windows-Sysmon/Operational" | "Microsoft-Windows-Sysmon" => {
                Some(Self::Sysmon)
            }
            "Microsoft-Windows-PowerShell/Operational"
            | "Microsoft-Windows-PowerShell"
            | "PowerShellCore/Operational"
            | "Windows PowerShell" => Some(Self::PowerShell),
            "Service Control Manager" => Some(Self::ServiceControl),
            _ => None,
        };
        named(channel).or_else(|| named(name)).unwrap_or(Self::Other)
    }

    /// Returns the layouts of an event, oldest first.
    fn layouts(self, event_id: u64) -> impl Iterator<Item = &'static str> {
        let table = match self {
            Self::Security => SECURITY,
            Self::Sysmon => SYSMON,
            Self::PowerShell => POWERSHELL,
            Self::ServiceControl => SERVICE_CONTROL,
            Self::Other => &[],
        };
        table.iter().filter(move |(ids, _)| ids.contains(&event_id)).map(|(_, layout)| *layout)
    }

    /// Returns whether any version of the event is known.
    pub(super) fn has_layout(self, event_id: u64) -> bool {
        self.layouts(event_id).next().is_some()
    }

    /// Returns the field names of all versions of an event.
    pub(super) fn known_names(self, event_id: u64) -> impl Iterator<Item = &'static str> {
        let words = self.layouts(event_id).flat_map(str::split_whitespace);
        words.filter(|word| *word != "|").flat_map(expand)
    }

    /// Returns the field names of the version of an event that has `count` values.
    pub(super) fn field_names(self, event_id: u64, count: usize) -> Option<Vec<&'static str>> {
        let mut names = Vec::new();
        for layout in self.layouts(event_id) {
            names.clear();
            for version in layout.split('|') {
                names.extend(version.split_whitespace().flat_map(expand));
                if names.len() == count {
                    return Some(names);
                }
            }
        }

        // No known version has this many values. New versions of Security events append fields, so
        // the newest names still fit the first values. Sysmon also inserts fields.
        (self == Self::Security && !names.is_empty() && count > names.len()).then_some(names)
    }
}

/// Expands the abbreviation of a common group of fields.
fn expand(word: &'static str) -> impl Iterator<Item = &'static str> {
    let names = match word {
        "$subject" => "SubjectUserSid SubjectUserName SubjectDomainName SubjectLogonId",
        "$user" => "TargetUserSid TargetUserName TargetDomainName",
        "$target" => "TargetUserName TargetDomainName TargetSid",
        "$logon" => "LogonType LogonProcessName AuthenticationPackageName WorkstationName",
        "$origin" => {
            "TransmittedServices LmPackageName KeyLength ProcessId ProcessName IpAddress IpPort"
        }
        "$account" => {
            "PrivilegeList SamAccountName DisplayName UserPrincipalName HomeDirectory HomePath \
             ScriptPath ProfilePath UserWorkstations PasswordLastSet AccountExpires \
             PrimaryGroupId AllowedToDelegateTo OldUacValue NewUacValue UserAccountControl \
             UserParameters SidHistory LogonHours"
        }
        "$object" => "ObjectServer ObjectType ObjectName HandleId",
        "$directory" => "DSName DSType ObjectDN ObjectGUID ObjectClass",
        "$certificate" => "CertIssuerName CertSerialNumber CertThumbprint",
        "$process" => "RuleName UtcTime ProcessGuid ProcessId",
        "$typed" => "RuleName EventType UtcTime ProcessGuid ProcessId",
        "$version" => "FileVersion Description Product Company",
        "$session" => "CommandLine CurrentDirectory User LogonGuid LogonId TerminalSessionId",
        "$parent" => "ParentProcessGuid ParentProcessId ParentImage ParentCommandLine",
        "$wmi" => "RuleName EventType UtcTime Operation User",
        name => name,
    };
    names.split_whitespace()
}

/// Event IDs and their field names. `|` marks where an older version ends.
type Layouts = &'static [(&'static [u64], &'static str)];

#[rustfmt::skip]
const SECURITY: Layouts = &[
    (&[1102], "$subject | ClientProcessId ClientProcessStartKey"),
    (&[4611], "$subject LogonProcessName"),
    (&[4614], "NotificationPackageName"),
    (&[4616], "$subject PreviousDate PreviousTime NewDate NewTime ProcessId ProcessName"),
    (&[4616], "$subject PreviousTime NewTime ProcessId ProcessName"),
    (&[4622], "SecurityPackageName"),
    (&[4624], "$subject $user TargetLogonId $logon LogonGuid $origin | ImpersonationLevel | \
        RestrictedAdminMode TargetOutboundUserName TargetOutboundDomainName VirtualAccount \
        TargetLinkedLogonId ElevatedToken"),
    (&[4624], "$subject $user TargetLogonId $logon LogonGuid $origin ImpersonationLevel \
        RestrictedAdminMode RemoteCredentialGuard TargetOutboundUserName \
        TargetOutboundDomainName VirtualAccount TargetLinkedLogonId ElevatedToken"),
    (&[4625], "$subject $user Status FailureReason SubStatus $logon $origin"),
    (&[4627], "$subject $user TargetLogonId LogonType EventIdx EventCountTotal GroupMembership"),
    (&[4634], "$user TargetLogonId LogonType"),
    (&[4647], "$user TargetLogonId"),
    (&[4648], "$subject LogonGuid TargetUserName TargetDomainName TargetLogonGuid \
        TargetServerName TargetInfo ProcessId ProcessName IpAddress IpPort"),
    (&[4649], "$subject TargetUserName TargetDomainName RequestType LogonProcessName \
        AuthenticationPackage WorkstationName TransmittedServices ProcessId ProcessName"),
    (&[4656], "$subject $object TransactionId AccessList AccessMask PrivilegeList \
        RestrictedSidCount ProcessId ProcessName"),
    (&[4656], "$subject $object TransactionId AccessList AccessReason AccessMask PrivilegeList \
        RestrictedSidCount ProcessId ProcessName | ResourceAttributes"),
    (&[4657], "$subject ObjectName ObjectValueName HandleId OperationType OldValueType OldValue \
        NewValueType NewValue ProcessId ProcessName"),
    (&[4658], "$subject ObjectServer HandleId ProcessId ProcessName"),
    (&[4660], "$subject ObjectServer HandleId ProcessId ProcessName TransactionId"),
    (&[4661], "$subject $object TransactionId AccessList AccessMask PrivilegeList Properties \
        RestrictedSidCount ProcessId ProcessName"),
    (&[4661], "$subject $object TransactionId AccessList AccessReason AccessMask PrivilegeList \
        Properties RestrictedSidCount ProcessId ProcessName"),
    (&[4662], "$subject ObjectServer ObjectType ObjectName OperationType HandleId AccessList \
        AccessMask Properties AdditionalInfo AdditionalInfo2"),
    (&[4663], "$subject $object AccessList AccessMask ProcessId ProcessName | ResourceAttributes"),
    (&[4670], "$subject $object OldSd NewSd ProcessId ProcessName"),
    (&[4672], "$subject PrivilegeList"),
    (&[4673], "$subject ObjectServer Service PrivilegeList ProcessId ProcessName"),
    (&[4674], "$subject $object AccessMask PrivilegeList ProcessId ProcessName"),
    (&[4688], "$subject NewProcessId NewProcessName TokenElevationType ProcessId | CommandLine | \
        $user TargetLogonId ParentProcessName MandatoryLabel"),
    (&[4689], "$subject Status ProcessId ProcessName"),
    (&[4697], "$subject ServiceName ServiceFileName ServiceType ServiceStartType ServiceAccount"),
    (&[4698, 4699, 4700, 4701], "$subject TaskName TaskContent"),
    (&[4702], "$subject TaskName TaskContentNew"),
    (&[4703], "$subject $user TargetLogonId ProcessName ProcessId EnabledPrivilegeList \
        DisabledPrivilegeList"),
    (&[4704, 4705], "$subject TargetSid PrivilegeList"),
    (&[4706], "DomainName DomainSid $subject TdoType TdoDirection TdoAttributes \
        SidFilteringEnabled"),
    (&[4713], "$subject KerberosPolicyChange"),
    (&[4716], "$subject DomainName DomainSid TdoType TdoDirection TdoAttributes \
        SidFilteringEnabled"),
    (&[4717], "$subject TargetSid AccessGranted"),
    (&[4718], "$subject TargetSid AccessRemoved"),
    (&[4719], "$subject CategoryId SubcategoryId SubcategoryGuid AuditPolicyChanges"),
    (&[4720], "$target $subject $account"),
    (&[4722, 4724, 4725, 4740, 4767], "$target $subject"),
    (&[4723, 4726, 4730, 4734, 4743, 4758], "$target $subject PrivilegeList"),
    (&[4727, 4731, 4735, 4737, 4754, 4755], "$target $subject PrivilegeList SamAccountName \
        SidHistory"),
    (&[4728, 4729, 4732, 4733, 4756, 4757], "MemberName MemberSid $target $subject PrivilegeList"),
    (&[4738], "Dummy $target $subject $account"),
    (&[4741], "$target $subject $account DnsHostName ServicePrincipalNames"),
    (&[4742], "ComputerAccountChange $target $subject $account DnsHostName ServicePrincipalNames"),
    (&[4765], "SourceUserName SourceSid $target $subject PrivilegeList SidList"),
    (&[4768], "$target ServiceName ServiceSid TicketOptions Status TicketEncryptionType \
        PreAuthType IpAddress IpPort $certificate"),
    (&[4769], "TargetUserName TargetDomainName ServiceName ServiceSid TicketOptions \
        TicketEncryptionType IpAddress IpPort Status LogonGuid TransmittedServices"),
    (&[4770], "TargetUserName TargetDomainName ServiceName ServiceSid TicketOptions \
        TicketEncryptionType IpAddress IpPort"),
    (&[4771], "TargetUserName TargetSid ServiceName TicketOptions Status PreAuthType IpAddress \
        IpPort $certificate"),
    (&[4776], "PackageName TargetUserName Workstation Status"),
    (&[4778, 4779], "AccountName AccountDomain LogonID SessionName ClientName ClientAddress"),
    (&[4781], "OldTargetUserName NewTargetUserName TargetDomainName TargetSid $subject \
        PrivilegeList"),
    (&[4794], "$subject Workstation Status"),
    (&[4798, 4799], "$target $subject CallerProcessId CallerProcessName"),
    (&[4800, 4801], "$user TargetLogonId SessionId"),
    (&[4825], "AccountName AccountDomain LogonID ClientAddress"),
    (&[4886], "RequestId Requester Attributes"),
    (&[4887], "RequestId Requester Attributes Disposition SubjectKeyIdentifier Subject"),
    (&[4904, 4905], "$subject AuditSourceName EventSourceId ProcessId ProcessName"),
    (&[5136], "OpCorrelationID AppCorrelationID $subject $directory AttributeLDAPDisplayName \
        AttributeSyntaxOID AttributeValue OperationType"),
    (&[5137], "OpCorrelationID AppCorrelationID $subject $directory"),
    (&[5140], "$subject IpAddress IpPort ShareName"),
    (&[5140], "$subject ObjectType IpAddress IpPort ShareName ShareLocalPath AccessMask \
        AccessList"),
    (&[5141], "OpCorrelationID AppCorrelationID $subject $directory TreeDelete"),
    (&[5142, 5144], "$subject ShareName ShareLocalPath"),
    (&[5145], "$subject ObjectType IpAddress IpPort ShareName ShareLocalPath RelativeTargetName \
        AccessMask AccessList AccessReason"),
    (&[5152], "ProcessId Application Direction SourceAddress SourcePort DestAddress DestPort \
        Protocol"),
    (&[5156, 5157], "ProcessID Application Direction SourceAddress SourcePort DestAddress \
        DestPort Protocol"),
    (&[5379], "$subject TargetName Type CountOfCredentialsReturned ReadOperation ReturnCode \
        ProcessCreationTime ClientProcessId"),
    (&[5382], "$subject SchemaFriendlyName Schema Resource Identity PackageSid Flags ReturnCode \
        ProcessCreationTime ClientProcessId"),
    (&[6416], "$subject ClassId VendorIds CompatibleIds LocationInformation"),
    (&[6416], "$subject DeviceId DeviceDescription ClassId ClassName VendorIds CompatibleIds \
        LocationInformation"),
];

#[rustfmt::skip]
const SYSMON: Layouts = &[
    (&[1], "$process Image $version $session IntegrityLevel Hashes $parent"),
    (&[1], "$process Image $version OriginalFileName $session IntegrityLevel Hashes $parent | \
        ParentUser"),
    (&[2], "$process Image TargetFilename CreationUtcTime PreviousCreationUtcTime | User"),
    (&[3], "$process Image User Protocol Initiated SourceIsIpv6 SourceIp SourceHostname \
        SourcePort SourcePortName DestinationIsIpv6 DestinationIp DestinationHostname \
        DestinationPort DestinationPortName"),
    (&[4], "UtcTime State Version SchemaVersion"),
    (&[5], "$process Image | User"),
    (&[6], "RuleName UtcTime ImageLoaded Hashes Signed Signature SignatureStatus"),
    (&[7], "$process Image ImageLoaded $version OriginalFileName Hashes Signed Signature \
        SignatureStatus | User"),
    (&[8], "RuleName UtcTime SourceProcessGuid SourceProcessId SourceImage TargetProcessGuid \
        TargetProcessId TargetImage NewThreadId StartAddress StartModule StartFunction | \
        SourceUser TargetUser"),
    (&[9], "$process Image Device | User"),
    (&[10], "RuleName UtcTime SourceProcessGUID SourceProcessId SourceThreadId SourceImage \
        TargetProcessGUID TargetProcessId TargetImage GrantedAccess CallTrace | SourceUser \
        TargetUser"),
    (&[11], "$process Image TargetFilename CreationUtcTime | User"),
    (&[12], "$typed Image TargetObject | User"),
    (&[13], "$typed Image TargetObject Details | User"),
    (&[14], "$typed Image TargetObject NewName | User"),
    (&[15], "$process Image TargetFilename CreationUtcTime Hash | Contents | User"),
    (&[16], "UtcTime Configuration ConfigurationFileHash"),
    (&[17, 18], "$typed PipeName Image | User"),
    (&[19], "$wmi EventNamespace Name Query"),
    (&[20], "$wmi Name Type Destination"),
    (&[21], "$wmi Consumer Filter"),
    (&[22], "$process QueryName QueryStatus QueryResults Image | User"),
    (&[23], "$process User Image TargetFilename Hashes IsExecutable Archived"),
    (&[24], "$process Image Session ClientInfo Hashes Archived | User"),
    (&[25], "$process Image Type | User"),
    (&[26, 28], "$process User Image TargetFilename Hashes IsExecutable"),
    (&[27, 29], "$process User Image TargetFilename Hashes"),
    (&[255], "UtcTime ID Description"),
];

const POWERSHELL: Layouts = &[
    (&[4103], "ContextInfo UserData Payload"),
    (&[4104], "MessageNumber MessageTotal ScriptBlockText ScriptBlockId | Path"),
];

const SERVICE_CONTROL: Layouts = &[
    (&[7036], "param1 param2"),
    (&[7040], "param1 param2 param3 param4"),
    (&[7045], "ServiceName ImagePath ServiceType StartType AccountName"),
];
