//! Tests of records with misleading times: flushed or replayed Suricata flows, and syslog dates
//! without a year.

use domain::limits::MAX_BATCH_SPAN_SECS;
use domain::{SourceId, Timestamp};
use parsers::{Decoder, DecoderOptions};

/// Returns the epoch seconds of all events.
fn times(input: &str, options: DecoderOptions) -> Vec<i64> {
    let mut decoder = Decoder::new(SourceId(1), options);
    decoder.push(input.as_bytes());
    decoder.finish();
    let mut times = Vec::new();
    while let Some(batch) = decoder.next_batch(true) {
        times.extend(batch.events.iter().map(|e| e.time.secs()));
    }
    times
}

/// Returns an EVE flow with the given log and end times, in seconds after the epoch.
fn flow(logged: u32, ended: u32, reason: &str) -> String {
    format!(
        "{{\"timestamp\":\"1970-01-01T00:00:{logged:02}+0000\",\"flow_id\":1,\
         \"event_type\":\"flow\",\"src_ip\":\"10.0.0.1\",\"dest_ip\":\"10.0.0.2\",\
         \"proto\":\"UDP\",\"flow\":{{\"pkts_toserver\":1,\"pkts_toclient\":0,\
         \"start\":\"1970-01-01T00:00:01+0000\",\
         \"end\":\"1970-01-01T00:00:{ended:02}+0000\",\"reason\":\"{reason}\"}}}}\n"
    )
}

#[test]
fn flushed_or_replayed_flow_uses_end_time() {
    let input = [flow(40, 10, "timeout"), flow(40, 11, "shutdown"), flow(5, 12, "timeout")];
    assert_eq!(times(&input.concat(), DecoderOptions::default()), [40, 11, 12]);
}

#[test]
fn yearless_date_is_never_in_the_future() {
    let line = "Dec 10 06:55:46 host sshd[1]: Connection closed by 10.0.0.1\n";
    let with_year = "Dec 10 2027 06:55:46 host sshd[1]: Connection closed by 10.0.0.1\n";
    let input = format!("{line}{with_year}Jan  2 00:00:00 host sshd[1]: x\n");
    // 2027-01-03T00:00:00Z
    let not_after = Some(Timestamp::from_micros(1_798_934_400_000_000));
    let options = DecoderOptions { reference_year: 2027, ..DecoderOptions::default() };
    let limited = DecoderOptions { not_after, ..options.clone() };
    let [december, january] = [1_828_421_746, 1_798_848_000];
    assert_eq!(times(&input, options), [december, december, january]);
    assert_eq!(times(&input, limited), [december - 365 * 86_400, december, january]);
}

#[test]
fn yearless_leap_day_uses_leap_year() {
    let input = "Feb 29 10:00:00 host sshd[1]: x\n";
    // 2029-01-01T00:00:00Z
    let not_after = Some(Timestamp::from_micros(1_861_920_000_000_000));
    let options = DecoderOptions { reference_year: 2029, not_after, ..DecoderOptions::default() };
    assert_eq!(times(input, options), [1_835_431_200]);
}

#[test]
fn quiet_log_batches_respect_span_limit() {
    let line = |t: u32| format!("{{\"ts\":{t}.5,\"uid\":\"C{t}\",\"_path\":\"weird\"}}\n");
    // Ten events at once, one every 15 minutes, one late event, and two at the end.
    let seconds: Vec<u32> =
        [vec![100; 10], (1..9).map(|i| i * 900).collect(), vec![30], vec![8_000, 8_001]].concat();
    let input: String = seconds.iter().map(|&t| line(t)).collect();
    let mut decoder = Decoder::new(SourceId(1), DecoderOptions::default());
    let mut batches = Vec::new();
    for chunk in input.as_bytes().chunks(37) {
        decoder.push(chunk);
        batches.extend(std::iter::from_fn(|| decoder.next_batch(false)));
    }
    decoder.finish();
    batches.extend(std::iter::from_fn(|| decoder.next_batch(true)));
    let sizes: Vec<usize> = batches.iter().map(|b| b.events.len()).collect();
    assert_eq!(sizes, [10, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2]);
    for batch in &batches {
        let (first, last) = (&batch.events[0], batch.events.last().unwrap());
        assert!(last.time.since(first.time).abs() <= MAX_BATCH_SPAN_SECS);
        assert!(batch.counts.is_balanced());
        let end = last.position.offset + u64::from(last.raw.len) + 1;
        assert_eq!(batch.end_offset, end, "the offset follows the batch's last event");
        assert!(batch.raw(last).starts_with(b"{\"ts\":"));
    }
    assert_eq!(decoder.counts().events, seconds.len() as u64);
}
