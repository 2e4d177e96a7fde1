//! Maps the column names used by exporters and users to their meaning.
//!
//! Names are compared by letters and digits only, so `Src IP`, `src_ip` and `SRC-IP` are equal.

use crate::zeek_places::Place;
use std::sync::OnceLock;
use threat::Text;

/// The meaning of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    /// The column fills an event slot directly.
    Of(Place),
    /// The time of the last packet.
    End,
    /// The time from the first packet to the last, with the number of units per second.
    Duration(u32),
    /// Bytes including headers, from the source or in both directions depending on the exporter.
    Bytes,
    Packets,
    /// Bytes including headers, in both directions.
    AllBytes,
    /// TCP flags, as letters or as a number.
    Flags,
    /// The firewall action.
    Action,
    /// The row number.
    Row,
}

/// The column names of each kind, best first.
#[rustfmt::skip]
const NAMES: &[(Meaning, &[&str])] = &[
    (Meaning::Of(Place::Time), &[
        "@timestamp", "timestamp", "ts", "time", "eventtime", "datetime", "starttime", "firstseen",
        "stime", "datefirstseen", "firstswitched", "flowstart", "flowstarttime",
        "flowstartmilliseconds", "eventstart", "timegenerated", "receivetime", "utctime", "start",
        "date", "hour",
    ]),
    (Meaning::End, &[
        "endtime", "lastseen", "te", "ltime", "datelastseen", "lastswitched", "flowend",
        "flowendtime", "flowendmilliseconds", "eventend", "end",
    ]),
    (Meaning::Duration(1), &[
        "duration", "dur", "td", "flowduration", "durations", "durationsec", "durationseconds",
        "elapsedtime", "sessionduration",
    ]),
    (Meaning::Duration(1_000), &[
        "durationms", "durationmsec", "durationmilliseconds", "flowdurationmilliseconds",
    ]),
    (Meaning::Duration(1_000_000), &["durationus", "durationusec", "durationmicroseconds"]),
    (Meaning::Duration(1_000_000_000), &["durationns", "eventduration"]),
    (Meaning::Of(Place::SrcHost), &[
        "srcip", "sourceip", "idorigh", "clientip", "remoteaddr", "sourceipaddress", "src", "saddr",
        "srcaddr", "sourceaddress", "sourceaddr", "srcaddress", "ipv4srcaddr", "srcipaddr",
        "ipsrc", "cliip", "connectionsrcip", "sa",
    ]),
    (Meaning::Of(Place::SrcPort), &[
        "srcport", "sourceport", "idorigp", "sport", "clientport", "l4srcport", "srcpt", "spt",
        "cliport", "connectionsrcport", "sp",
    ]),
    (Meaning::Of(Place::DstHost), &[
        "destip", "dstip", "destinationip", "idresph", "serverip", "dest", "dst", "daddr",
        "dstaddr", "destinationaddress", "destaddr", "dstaddress", "ipv4dstaddr", "dstipaddr",
        "ipdst", "srvip", "connectiondestip", "da",
    ]),
    (Meaning::Of(Place::DstPort), &[
        "destport", "dstport", "destinationport", "idrespp", "dport", "dsport", "serverport",
        "l4dstport", "dstpt", "dpt", "srvport", "connectiondestport", "dp",
    ]),
    (Meaning::Of(Place::Protocol), &[
        "proto", "protocol", "transport", "networktransport", "transportprotocol", "ipprotocol",
        "ipproto", "l4proto", "connectionprotocol", "pr",
    ]),
    (Meaning::Of(Place::Service), &[
        "service", "appproto", "application", "app", "l7protoname", "l7proto", "networkprotocol",
    ]),
    (Meaning::Of(Place::ConnState), &["connstate", "state", "connectionstate"]),
    (Meaning::Flags, &["tcpflags", "flags", "flg"]),
    (Meaning::Action, &["action", "firewallaction"]),
    (Meaning::Of(Place::OrigBytes), &[
        "origbytes", "totallengthoffwdpackets", "totallengthoffwdpacket", "totlenfwdpkts",
    ]),
    (Meaning::Of(Place::RespBytes), &[
        "respbytes", "totallengthofbwdpackets", "totallengthofbwdpacket", "totlenbwdpkts",
    ]),
    (Meaning::Of(Place::OrigIpBytes), &[
        "origipbytes", "srcbytes", "sbytes", "sourcebytes", "ibyt", "inbytes", "bytestoserver",
        "flowbytestoserver", "bytessent", "sentbytes", "sentbyte", "bytesout", "cli2srvbytes",
    ]),
    (Meaning::Of(Place::RespIpBytes), &[
        "respipbytes", "dstbytes", "dbytes", "destinationbytes", "obyt", "outbytes",
        "bytestoclient", "flowbytestoclient", "bytesreceived", "receivedbytes", "rcvdbyte",
        "bytesin", "srv2clibytes",
    ]),
    (Meaning::Of(Place::OrigPackets), &[
        "origpkts", "srcpkts", "spkts", "sourcepackets", "ipkt", "inpkts", "pktstoserver",
        "flowpktstoserver", "packetssent", "sentpkt", "totalfwdpackets", "totalfwdpacket",
        "totfwdpkts", "cli2srvpkts",
    ]),
    (Meaning::Of(Place::RespPackets), &[
        "resppkts", "dstpkts", "dpkts", "destinationpackets", "opkt", "outpkts", "pktstoclient",
        "flowpktstoclient", "packetsreceived", "rcvdpkt", "totalbackwardpackets",
        "totalbwdpackets", "totbwdpkts", "srv2clipkts",
    ]),
    (Meaning::Bytes, &["bytes", "byt", "octets", "networkbytes"]),
    (Meaning::Packets, &["packets", "pkts", "networkpackets"]),
    (Meaning::AllBytes, &["totbytes", "totalbytes"]),
    (Meaning::Of(Place::Missed), &["missedbytes"]),
    (Meaning::Of(Place::History), &["history"]),
    (Meaning::Of(Place::LocalOrig), &["localorig"]),
    (Meaning::Of(Place::LocalResp), &["localresp"]),
    (Meaning::Of(Place::Uid), &["uid", "flowid", "communityid"]),
    (Meaning::Of(Place::User), &[
        "user", "username", "account", "useridentityusername", "accountname", "srcuser",
    ]),
    (Meaning::Of(Place::Label), &["label"]),
    (Meaning::Of(Place::DetailedLabel), &["detailedlabel"]),
    (Meaning::Row, &["row", "rownumber", "rowid", "id", "index", "no", "nr"]),
];

/// An upper bound on the length of any name in [`NAMES`].
const LONGEST: usize = 64;

/// Lowercases `name` and removes everything except letters, digits and `@`.
pub(crate) fn plain(name: &str) -> Text {
    let kept = |c: &char| c.is_alphanumeric() || *c == '@';
    name.chars().filter(kept).flat_map(char::to_lowercase).collect()
}

/// Returns the kind of a column and the rank of its name, where lower is better.
pub(crate) fn meaning(name: &str) -> Option<(Meaning, usize)> {
    static SORTED: OnceLock<Vec<(&str, (Meaning, usize))>> = OnceLock::new();
    let sorted = SORTED.get_or_init(|| {
        let of = |(meaning, names): &(Meaning, &'static [&'static str])| {
            let meaning = *meaning;
            names.iter().enumerate().map(move |(rank, name)| (*name, (meaning, rank)))
        };
        let mut all: Vec<_> = NAMES.iter().flat_map(of).collect();
        all.sort_unstable_by_key(|(name, _)| *name);
        all
    });
    if name.len() > LONGEST {
        return None;
    }
    let name = plain(name);
    // Google Cloud flow logs nest their fields in `jsonPayload`.
    let name = name.strip_prefix("jsonpayload").unwrap_or(&name);
    let place = sorted.binary_search_by_key(&name, |(name, _)| name).ok()?;
    Some(sorted[place].1)
}

/// Returns whether the columns are from CICFlowMeter, which writes the day first and durations in
/// microseconds.
pub(crate) fn is_cicflowmeter(names: &[Text]) -> bool {
    let any = |wanted: &[&str]| names.iter().any(|n| wanted.contains(&plain(n).as_str()));
    any(&["flowduration"]) && any(&["totalfwdpackets", "totalfwdpacket", "totfwdpkts"])
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn a_name_has_one_meaning_and_is_written_plainly() {
        let mut seen = BTreeSet::new();
        for name in NAMES.iter().flat_map(|(_, names)| *names) {
            assert!(seen.insert(name), "{name} twice");
            assert_eq!(plain(name), *name);
        }
    }

    #[test]
    fn the_ways_to_write_a_name_are_one() {
        for name in ["src_ip", "Src IP", " SRC-IP", "source.ip", "id.orig_h", "id_orig.h"] {
            assert_eq!(meaning(name).unwrap().0, Meaning::Of(Place::SrcHost), "{name}");
        }
        assert_eq!(meaning("Flow Bytes/s"), None);
    }
}
