//! Tests that every table dialect yields the same events as the plain form, or a clear error.

use intake::{Checkpoint, DateOrder, Decoder, Options};
use proptest::prelude::*;
use threat::event::{Body, ConnState, Flow, Value};
use threat::{Event, SourceId};

fn decode(input: &[u8], options: Options) -> (Vec<Event>, Decoder) {
    let mut decoder = Decoder::new(SourceId(1), options);
    let mut events = Vec::new();
    for chunk in input.chunks(61) {
        decoder.push(chunk);
        events.extend(std::iter::from_fn(|| decoder.next_batch(false)).flat_map(|b| b.events));
    }
    decoder.finish();
    events.extend(std::iter::from_fn(|| decoder.next_batch(true)).flat_map(|b| b.events));
    assert!(decoder.counts().balanced());
    (events, decoder)
}

/// Returns the events of `input`, asserting that nothing was quarantined.
fn events(input: &str) -> Vec<Event> {
    let (events, decoder) = decode(input.as_bytes(), Options::default());
    assert_eq!(decoder.counts().quarantined, 0, "{input}\n{:?}", decoder.quarantine());
    events
}

fn flow(event: &Event) -> &Flow {
    match &event.body {
        Body::Flow(flow) => flow,
        other => panic!("{other:?}"),
    }
}

fn seconds(events: &[Event]) -> Vec<i64> {
    events.iter().map(|e| e.time.secs()).collect()
}

/// 2026-12-14T09:00:00Z
const NINE: i64 = 1_797_238_800;

const PLAIN: &str = "ts,id.orig_h,id.orig_p,id.resp_h,id.resp_p,proto,duration,conn_state\n\
    1797238800.25,192.0.2.1,50000,192.0.2.2,443,tcp,0.5,REJ\n\
    1797238801.25,192.0.2.1,50001,192.0.2.2,80,tcp,1.5,SF\n";

#[test]
fn what_spreadsheets_make_of_a_table_is_the_same_table() {
    let plain = events(PLAIN);
    let shown = |events: &[Event]| -> Vec<String> {
        let what = |e: &Event| format!("{:?} {:?} {:?} {:?}", e.time, e.src, e.dst, e.body);
        events.iter().map(what).collect()
    };
    assert_eq!((plain.len(), flow(&plain[0]).state), (2, ConnState::REJ));
    let german = PLAIN.replace(',', ";").replace(".25;", ",25;").replace(".5;", ",5;");
    for written in [
        german.clone(),
        format!("sep=;\r\n{}", german.replace('\n', "\r\n")),
        PLAIN.replace(',', "\t"),
        PLAIN.replace(',', "|"),
        PLAIN.replace(',', ", "),
        PLAIN.replace('\n', ",\n"),
        PLAIN
            .lines()
            .map(|l| {
                format!(
                    "\"{}\"
",
                    l.replace(',', "\",  \"")
                )
            })
            .collect(),
        PLAIN.replace("ts,id.orig_h", "TS,Id Orig-H"),
        format!("\u{feff}Flows of Monday,,,,,,,\n,,,,,,,\n{PLAIN},,,,,,,\n"),
        PLAIN.replace("state\n", "state\n[s],,,,,,s,\n"),
        // A row index column, as pandas writes it.
        format!(",{}", PLAIN.replace('\n', "\n7,").trim_end_matches("7,")),
    ] {
        assert_eq!(shown(&events(&written)), shown(&plain), "{written}");
    }
}

#[test]
fn exports_of_flow_tools_become_flows() {
    let nfdump = events(
        "ts,te,td,sa,da,sp,dp,pr,flg,fwd,stos,ipkt,ibyt,opkt,obyt\n\
         2026-12-14 09:00:00,2026-12-14 09:00:01,1,192.0.2.1,192.0.2.2,5,22,TCP,......S.,0,0,3,\
         180,0,0\n\
         2026-12-14 09:00:00,2026-12-14 09:00:01,1,192.0.2.1,192.0.2.2,0,3.3,ICMP,........,0,0,\
         1,84,0,0\n\
         2026-12-14 09:00:00,2026-12-14 09:00:01,1,192.0.2.1,192.0.2.2,5,53,UDP,........,0,0,1,\
         84,0,0\n\
         Summary\nflows,bytes,packets,avg_bps,avg_pps,avg_bpp\n3,348,5,4000,1,69\n",
    );
    let states: Vec<ConnState> = nfdump.iter().map(|e| flow(e).state).collect();
    // A unidirectional record without a response is not a failed attempt.
    assert_eq!(states, [ConnState::S0, ConnState::OTH, ConnState::OTH]);
    assert_eq!((flow(&nfdump[0]).orig_ip_bytes, flow(&nfdump[0]).resp_ip_bytes), (Some(180), None));

    let argus = events(
        "StartTime,Dur,Proto,SrcAddr,Sport,Dir,DstAddr,Dport,State,sTos,dTos,TotPkts,TotBytes,\
         SrcBytes,Label\n\
         2026/12/14 09:00:00.000001,0.5,tcp,192.0.2.1,5,   ->,192.0.2.2,22,S_RA,0,0,2,100,60,\
         flow=x\n\
         2026/12/14 09:00:00.000001,0.5,icmp,192.0.2.1,0x0303,   ->,192.0.2.2,0x1,\
         URP,0,,1,70,70,flow=x\n",
    );
    let first = flow(&argus[0]);
    assert_eq!((first.state, first.resp_ip_bytes), (ConnState::REJ, Some(40)));
    assert_eq!(argus[0].label.as_deref(), Some("flow=x"));

    let aws = events(
        "version,account-id,interface-id,srcaddr,dstaddr,srcport,dstport,protocol,packets,\
         bytes,start,end,action,log-status\n\
         2,1,eni-1,192.0.2.1,192.0.2.2,5,22,6,2,120,1797238800,1797238860,REJECT,OK\n",
    );
    let first = flow(&aws[0]);
    assert_eq!((first.state, first.duration), (ConnState::REJ, Some(60.0)));
    assert_eq!((first.orig_packets, first.orig_ip_bytes), (Some(2), Some(120)));

    let cic = events(
        "Flow ID, Src IP, Src Port, Dst IP, Dst Port, Protocol, Timestamp, Flow Duration,\
          Total Fwd Packet, Total Bwd packets, Fwd Header Length, Fwd Header Length,\
          Flow Bytes/s, Label\n\
         a,192.0.2.1,5,192.0.2.2,22,6,01/12/2026 09:00:00 AM,2500000,1,1,20,20,Infinity,BENIGN\n",
    );
    assert_eq!(seconds(&cic), [NINE - 13 * 86_400]);
    assert_eq!((flow(&cic[0]).duration, flow(&cic[0]).resp_packets), (Some(2.5), Some(1)));
    assert_eq!(cic[0].extra.len(), 2, "both columns of one name: {:?}", cic[0].extra);
}

#[test]
fn a_table_without_both_sides_stays_generic_and_its_spare_columns_help_out() {
    let rows = events(
        "Date,Time,src_ip,client_ip,user,country\n14.12.2026,9:00:00,,192.0.2.1,ana,\n\
         14.12.2026,9:00:01,192.0.2.2,192.0.2.1,NULL,n/a\n",
    );
    assert_eq!(seconds(&rows), [NINE, NINE + 1]);
    let hosts: Vec<String> =
        rows.iter().map(|e| e.src.as_ref().unwrap().host.to_string()).collect();
    assert_eq!(hosts, ["192.0.2.1", "192.0.2.2"]);
    assert_eq!(rows[1].user, None);
    assert!(rows.iter().all(|e| e.body == Body::Generic));
}

#[test]
fn the_order_of_dates_is_found_said_or_asked_for() {
    let table = |last: &str| {
        let early: String = (0..9).map(|s| format!("01/12/2026 9:00:0{s},a\n")).collect();
        format!("time,what\n{early}{last} 9:00:00,b\n")
    };
    // 2026-12-01 and 2026-01-12
    let (december, january) = (NINE - 13 * 86_400, NINE - 336 * 86_400);
    assert_eq!(seconds(&events(&table("13/12/2026")))[0], december);
    assert_eq!(seconds(&events(&table("01/13/2026")))[0], january);
    let unsure = table("02/12/2026");
    let (none, decoder) = decode(unsure.as_bytes(), Options::default());
    assert!(none.is_empty());
    let reason = &decoder.quarantine().kept[0].reason;
    assert!(reason.contains("the order of dates is ambiguous"), "{reason}");
    let said = Options { date_order: Some(DateOrder::MonthFirst), ..Options::default() };
    assert_eq!(seconds(&decode(unsure.as_bytes(), said).0)[0], january);
}

#[test]
fn a_followed_table_waits_for_a_date_that_tells_and_goes_on_from_there() {
    let mut decoder = Decoder::new(SourceId(1), Options::default());
    decoder.push(b"time,what\n01/12/2026 9:00,a\n");
    let header = decoder.next_batch(true).unwrap();
    assert_eq!((header.events.len(), header.end_offset), (0, 10));
    assert!(decoder.next_batch(true).is_none());
    decoder.push(b"13/12/2026 9:00,b\n");
    assert_eq!(decoder.next_batch(true).unwrap().events.len(), 1);
    assert_eq!(decoder.next_batch(true).unwrap().events.len(), 1);
    let at: Checkpoint = decoder.checkpoint().clone();
    let mut resumed = Decoder::resume(Options::default(), &at);
    resumed.push(b"02/12/2026 9:00,c\n");
    let batch = resumed.next_batch(true).unwrap();
    assert_eq!(seconds(&batch.events), [NINE - 12 * 86_400]);
}

#[test]
fn a_table_of_two_thousand_columns_and_one_of_another_encoding_are_read() {
    let names: Vec<String> = (0..2_000).map(|n| format!("feature {n}")).collect();
    let row = vec!["1.5"; 2_000].join(",");
    let wide = events(&format!("{},timestamp\n{row},1797238800\n", names.join(",")));
    assert_eq!((wide[0].extra.len(), wide[0].time.secs()), (2_000, NINE));

    let latin = b"time,host,label\n1797238800,m\xfcnchen,Web Attack \x96 XSS\n";
    let (events, _) = decode(latin, Options::default());
    assert_eq!(events[0].label.as_deref(), Some("Web Attack – XSS"));
    assert_eq!(events[0].extra("host"), Some(&Value::Text("münchen".into())));
}

#[test]
fn what_is_missing_is_told() {
    let lacks = "src_ip,dst_ip,dst_port\n192.0.2.1,192.0.2.2,443\n";
    let (_, decoder) = decode(lacks.as_bytes(), Options::default());
    assert_eq!(decoder.quarantine().kept[0].reason, "unusable header: no column names a time");
    let port = PLAIN.replace(",443,", ",https,");
    let (rows, decoder) = decode(port.as_bytes(), Options::default());
    assert_eq!(
        (rows.len(), decoder.quarantine().kept[0].reason.as_str()),
        (1, "`https` is not a number")
    );
}

#[test]
fn labels_behind_spaces_are_labels() {
    let log = |gap: &str| {
        let names = "ts id.orig_h id.resp_h proto tunnel_parents";
        let types = "time addr addr enum set[string]";
        let row = |label: &str| {
            "1797238800.5 192.0.2.1 192.0.2.2 tcp -".replace(' ', "\t") + &label.replace(' ', gap)
        };
        [
            "#separator \\x09\n#path\tconn\n#fields\t".to_owned() + &names.replace(' ', "\t"),
            format!("{gap}label{gap}detailed-label\n#types\t") + &types.replace(' ', "\t"),
            format!("{gap}string{gap}string\n{}\n", row(" Malicious C&C")),
            format!("{}\n", row(" Benign -")),
        ]
        .concat()
    };
    let labels = |log: String| -> Vec<Option<String>> {
        events(&log).iter().map(|e| e.label.as_ref().map(ToString::to_string)).collect()
    };
    let wanted = [Some("Malicious/C&C".to_owned()), Some("Benign".to_owned())];
    assert_eq!(labels(log("\t")), wanted);
    assert_eq!(labels(log("   ")), wanted);
}

/// Formats a time on 2026-12-14 in one of the unambiguous styles.
fn written(way: usize, [hour, minute, second, millis]: [i64; 4]) -> String {
    let epoch = (NINE - 9 * 3_600 + hour * 3_600 + minute * 60 + second) * 1_000 + millis;
    let clock = format!("{minute:02}:{second:02}.{millis:03}");
    match way {
        0 => format!("{}.{millis:03}", epoch / 1_000),
        1 => epoch.to_string(),
        2 => format!("{epoch}000"),
        3 => format!("{epoch}000000"),
        4 => format!("2026-12-14T{hour:02}:{clock}Z"),
        5 => format!("2026-12-14 {hour:02}:{clock}"),
        6 => format!("2026-12-14T{:02}:{clock}+02:00", hour + 2),
        _ => format!("/Date({epoch})/"),
    }
}

/// Serializes a table in the given dialect.
fn saved(rows: &[Vec<String>], way: [usize; 5]) -> String {
    let [separator, quotes, ends, mark, names] = way;
    let separator = [",", ";", "\t", "|"][separator];
    let line = |(at, row): (usize, &Vec<String>)| {
        let cell = |cell: &String| {
            let cell = match (at, names) {
                (0, 1) => cell.to_uppercase(),
                (0, 2) => cell.replace(['.', '_'], " "),
                _ => cell.clone(),
            };
            if quotes == 1 { format!("\"{cell}\"") } else { cell }
        };
        row.iter().map(cell).collect::<Vec<_>>().join(separator) + ["\n", "\r\n"][ends]
    };
    ["", "\u{feff}"][mark].to_owned() + &rows.iter().enumerate().map(line).collect::<String>()
}

proptest! {
    #![proptest_config(crate::seeded())]

    #[test]
    fn a_table_is_the_same_however_it_was_saved(
        flows in prop::collection::vec(
            ([0_i64..22, 0..60, 0..60, 0..1_000], 1..u16::MAX, 0..9_u32),
            1..9,
        ),
        way in [0_usize..4, 0..2, 0..2, 0..2, 0..3],
        time in 0_usize..8,
    ) {
        let names = "ts,id.orig_h,id.orig_p,id.resp_h,id.resp_p,proto,duration,orig_bytes";
        let table = |time: usize| {
            let row = |(at, port, n): &([i64; 4], u16, u32)| {
                let time = written(time, *at);
                format!("{time},192.0.2.{n},{port},192.0.2.9,443,tcp,{n}.5,{n}000")
            };
            std::iter::once(names.to_owned())
                .chain(flows.iter().map(row))
                .map(|line| line.split(',').map(str::to_owned).collect())
                .collect::<Vec<Vec<String>>>()
        };
        let what = |text: &str| -> Vec<String> {
            let what = |e: &Event| format!("{:?} {:?} {:?} {:?}", e.time, e.src, e.dst, e.body);
            events(text).iter().map(what).collect()
        };
        let (plain, saved) = (saved(&table(0), [0; 5]), saved(&table(time), way));
        prop_assert_eq!(what(&plain).len(), flows.len());
        prop_assert_eq!(what(&saved), what(&plain), "{}", saved);
    }
}
