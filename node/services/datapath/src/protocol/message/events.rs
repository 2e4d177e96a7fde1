//! The wire encoding of events that are forwarded to their owner.
//!
//! Every event costs CPU time on both nodes, and its bytes are copied, encrypted and decrypted.
//! Common fields therefore have a compact custom encoding: integers as LEB128, addresses in binary,
//! and origins once per batch. Other fields use the generic codec.

mod field;

use super::{Error, OwnerBatch};
use crate::limits::MAX_PART_EVENTS;
use crate::protocol::split::Portion;
use cluster::framing;
use domain::event::{Body, Flow, Origin, RawRef};
use domain::{Event, codec};
use field::Field;

/// The header of a batch. The events follow it, and then their raw records.
struct BatchHeader {
    start: u64,
    end: u64,
    /// The distinct origins of the events.
    origins: Vec<Origin>,
    events: u32,
    /// The total size of the raw records, in bytes.
    length: u32,
}

/// Appends each portion as one batch.
pub fn write(portions: &[Portion<'_>], out: &mut Vec<u8>) -> Result<(), codec::Error> {
    for portion in portions {
        let mut origins: Vec<&Origin> = Vec::new();
        let origin_indices: Vec<u32> =
            portion.events().map(|event| intern_origin(&mut origins, &event.origin)).collect();
        let header = BatchHeader {
            start: portion.start(),
            end: portion.end(),
            origins: origins.into_iter().cloned().collect(),
            events: origin_indices.len() as u32,
            length: portion.bytes() as u32,
        };

        header.put(out);
        for (event, origin) in portion.events().zip(origin_indices) {
            write_one(event, origin, portion.raw(event), out)?;
        }
        for event in portion.events() {
            out.extend(portion.raw(event));
        }
    }
    Ok(())
}

/// Returns the index of `origin`, adding it if it is new. Most batches have only one.
fn intern_origin<'a>(seen: &mut Vec<&'a Origin>, origin: &'a Origin) -> u32 {
    if let Some(index) = seen.iter().position(|known| *known == origin) {
        return index as u32;
    }
    seen.push(origin);
    (seen.len() - 1) as u32
}

fn write_one(
    event: &Event,
    origin: u32,
    raw: &[u8],
    out: &mut Vec<u8>,
) -> Result<(), codec::Error> {
    // The owner rebuilds `raw` for its own buffer.
    let Event { time, origin: _, src, dst, user, uid, label, body, extra, position, raw: _ } =
        event;

    // The length cast is safe: a record is shorter than a frame.
    origin.put(out);
    (raw.len() as u32).put(out);
    time.put(out);
    position.put(out);
    src.put(out);
    dst.put(out);
    user.put(out);
    uid.put(out);
    label.put(out);

    extra.is_empty().put(out);
    if !extra.is_empty() {
        codec::append(extra, out)?;
    }

    // The flag and the flow have the encoding of an `Option<Flow>`, as which they are read.
    matches!(body, Body::Flow(_)).put(out);
    match body {
        Body::Flow(flow) => flow.put(out),
        other => codec::append(other, out)?,
    }
    Ok(())
}

/// Decodes the output of [`write()`]. Fails on malformed input: too many events, an unknown origin,
/// or raw records that do not match their declared lengths.
pub fn read(mut bytes: &[u8]) -> Result<Vec<OwnerBatch>, Error> {
    let total_len = bytes.len();
    let input = &mut bytes;
    let malformed = || Error::from(framing::Error::Length(total_len));

    let mut batches = Vec::new();
    let mut count = 0;
    while !input.is_empty() {
        let BatchHeader { start, end, origins, events, length } =
            BatchHeader::get(input).ok_or_else(malformed)?;
        count += events as usize;
        if count > MAX_PART_EVENTS {
            return Err(Error::Events(count));
        }

        let buffer = Vec::with_capacity(events as usize);
        let mut batch = OwnerBatch { start, end, events: buffer, ..OwnerBatch::default() };
        let mut raw_len = 0u32;
        for _ in 0..events {
            let event = read_one(input, &origins, raw_len)?.ok_or_else(malformed)?;
            raw_len = raw_len.checked_add(event.raw.len).ok_or_else(malformed)?;
            batch.events.push(event);
        }

        batch.bytes = input.split_off(..length as usize).ok_or_else(malformed)?.to_vec();
        if length != raw_len {
            return Err(malformed());
        }
        batches.push(batch);
    }
    Ok(batches)
}

/// Decodes one event, whose raw record is at `start` in the batch's bytes. Returns `None` if it is
/// malformed or its origin is unknown.
fn read_one(
    input: &mut &[u8],
    origins: &[Origin],
    start: u32,
) -> Result<Option<Event>, codec::Error> {
    let Some(mut event) = read_fields(input, origins, start) else { return Ok(None) };

    let Some(has_no_extra) = bool::get(input) else { return Ok(None) };
    if !has_no_extra {
        event.extra = codec::take(input)?;
    }

    let Some(flow) = Option::<Flow>::get(input) else { return Ok(None) };
    event.body = match flow {
        Some(flow) => Body::Flow(flow),
        None => codec::take(input)?,
    };
    Ok(Some(event))
}

/// Decodes the fields that have the compact encoding. The caller fills in `extra` and `body`.
#[inline]
fn read_fields(input: &mut &[u8], origins: &[Origin], start: u32) -> Option<Event> {
    let origin = origins.get(u32::get(input)? as usize)?.clone();
    let len = Field::get(input)?;
    Some(Event {
        time: Field::get(input)?,
        origin,
        position: Field::get(input)?,
        src: Field::get(input)?,
        dst: Field::get(input)?,
        user: Field::get(input)?,
        uid: Field::get(input)?,
        label: Field::get(input)?,
        body: Body::Generic,
        extra: Vec::new(),
        raw: RawRef { start, len },
    })
}

field::by_fields!(BatchHeader { start, end, origins, events, length });

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::{ConnState, Dns, Endpoint, Host, Position, Value};
    use domain::{EventBatch, Text, Timestamp};
    use proptest::prelude::*;
    use std::net::Ipv4Addr;

    fn body(seed: u64) -> Body {
        let some = |n: u64| (!seed.is_multiple_of(n)).then_some(seed / n);
        match seed % 4 {
            0 => Body::Generic,
            1 => Body::Dns(Box::new(Dns { query: Some("a.example".into()), ..Dns::default() })),
            _ => Body::Flow(Flow {
                state: ConnState::ALL[seed as usize % 13],
                service: some(3).map(|n| n.to_string().into()),
                duration: some(5).map(|n| n as f64 / 7.0),
                orig_bytes: some(7),
                missed_bytes: some(11),
                local_resp: some(13).map(|n| n.is_multiple_of(2)),
                ..Flow::default()
            }),
        }
    }

    fn event(seed: u64, host: &str, text: Option<String>, raw: &[u8]) -> Event {
        let service = if seed.is_multiple_of(3) { "conn" } else { "dns" };
        let time = Timestamp::from_micros(seed as i64);
        let mut event = Event::new(time, Origin::new("zeek", service), body(seed));
        let port = seed.is_multiple_of(2).then_some(seed as u16);
        event.src = (!seed.is_multiple_of(5)).then(|| Endpoint { host: Host::parse(host), port });
        event.dst =
            Some(Endpoint { host: Host::Ip(Ipv4Addr::from_bits(seed as u32).into()), port });
        event.user = text.clone().map(Text::from);
        event.uid = text.map(Text::from);
        let extra: Vec<(Text, Value)> =
            vec![("a".into(), Value::List(vec![Value::Int(-1), Value::Float(0.5)]))];
        event.extra = if seed.is_multiple_of(7) { Vec::new() } else { extra };
        event.position = Position { offset: seed, line: seed / 7 };
        event.raw.len = raw.len() as u32;
        event
    }

    fn batch(specs: &[(u64, String, Option<String>, Vec<u8>)]) -> EventBatch {
        let mut batch = EventBatch { end_offset: 900, ..EventBatch::default() };
        for (seed, host, text, raw) in specs {
            let mut event = event(*seed, host, text.clone(), raw);
            event.raw.start = batch.bytes.len() as u32;
            batch.bytes.extend(raw);
            batch.events.push(event);
        }
        batch
    }

    fn bytes_of(batches: &[EventBatch]) -> Vec<u8> {
        let portions: Vec<_> =
            batches.iter().filter_map(|batch| Portion::whole(batch, 7)).collect();
        let mut bytes = Vec::new();
        write(&portions, &mut bytes).unwrap();
        bytes
    }

    type Any = (u64, String, Option<String>, Vec<u8>);

    proptest! {
        #[test]
        fn events_round_trip_with_their_raw_records(
            specs in prop::collection::vec(prop::collection::vec(any::<Any>(), 1..5), 0..4)
        ) {
            let batches: Vec<EventBatch> = specs.iter().map(|b| batch(b)).collect();
            let decoded = read(&bytes_of(&batches)).unwrap();
            prop_assert_eq!(decoded.len(), batches.len());
            for (decoded, batch) in decoded.into_iter().zip(&batches) {
                prop_assert_eq!((decoded.start, decoded.end), (7, 900));
                prop_assert_eq!(&decoded.events, &batch.events);
                prop_assert_eq!(&decoded.bytes, &batch.bytes);
            }
        }

        #[test]
        fn arbitrary_bytes_do_not_panic(bytes: Vec<u8>) {
            let _ = read(&bytes);
        }

        #[test]
        fn corrupted_byte_keeps_raw_records_in_bounds(at: prop::sample::Index, to: u8) {
            let event = (5, "10.0.0.1".to_owned(), Some("x".to_owned()), vec![1, 2, 3]);
            let mut bytes = bytes_of(&[batch(&[event.clone(), event])]);
            let at = at.index(bytes.len());
            bytes[at] = to;
            for batch in read(&bytes).into_iter().flatten() {
                let length: u32 = batch.events.iter().map(|e| e.raw.len).sum();
                prop_assert_eq!(length as usize, batch.bytes.len());
            }
        }
    }

    #[test]
    fn address_encoded_as_name_decodes_as_address() {
        let mut named = batch(&[(1, String::new(), None, vec![])]);
        let host = Host::Name("10.0.0.1".into());
        named.events[0].src = Some(Endpoint { host, port: None });
        let decoded = read(&bytes_of(&[named])).unwrap();
        let src = decoded[0].events[0].src.as_ref().unwrap();
        assert_eq!(src.host, Host::parse("10.0.0.1"));
    }

    #[test]
    fn too_many_events_are_rejected() {
        let (mut bytes, origins) = (Vec::new(), Vec::new());
        BatchHeader { start: 0, end: 1, origins, events: u32::MAX, length: 0 }.put(&mut bytes);
        assert!(matches!(read(&bytes), Err(Error::Events(_))));
    }
}
