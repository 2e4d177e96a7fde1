//! Narrows a proposed exception to the *activities* of its findings: actor, action and origin.
//!
//! A finding about a domain controller covers every administrator there. Without a filter, calling
//! one change expected would hide the same change by an intruder.

use detection::exceptions::propose;
use domain::event::{Value, file_name};
use domain::exception::{Exception, MAX_EXCEPTION_BYTES, MODELS};
use domain::limits::REPLICATED_INDICATORS;
use domain::targets::{target_account, target_host};
use domain::{Body, Event, EventClass, Example, Finding, FindingClass, Host, Text};
use pipeline::stored_record;
use search::{quote, quote_parts};
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};

/// The fields of host and cloud logs that name the acting account or program.
const ACTOR_FIELDS: [&str; 6] =
    ["SubjectUserName", "User", "SourceImage", "ParentImage", "ParentProcessName", "auid"];

/// The fields that name what was acted on. Those that differ each time, such as IDs, are left out.
const OBJECT_FIELDS: [&str; 14] = [
    "TargetUserName",
    "MemberSid",
    "Image",
    "NewProcessName",
    "TargetImage",
    "TargetObject",
    "ObjectName",
    "ObjectDN",
    "ServiceName",
    "TaskName",
    "ShareName",
    "ScriptBlockText",
    "exe",
    "eventName",
];

/// The programs that do whatever their command line says, so that it is a part of the activity.
/// Those of other programs are left out, because they often contain passwords.
const INTERPRETERS: [&str; 12] = [
    "powershell",
    "pwsh",
    "cmd",
    "wscript",
    "cscript",
    "mshta",
    "rundll32",
    "regsvr32",
    "bash",
    "sh",
    "python",
    "perl",
];

/// A longer value is matched by its start and its end.
const MAX_VALUE_BYTES: usize = 512;

/// The length at which a rule's hit cuts the values that it has matched.
const MAX_HIT_VALUE_CHARS: usize = 200;

/// The room that a proposal leaves for a reason and an author.
const RESERVED_BYTES: usize = 1_024;

/// Returns the exceptions that suppress all activities in the `examples` of `findings`, and no
/// others. That is one exception, unless their filters do not fit into one.
///
/// The findings must differ only in their hour, and there must be at least one.
pub fn narrow_exceptions(findings: &[Finding], examples: &[Example]) -> Vec<Exception> {
    let mut broad = findings.first().map(propose).unwrap_or_default();
    let events: Vec<_> = examples.iter().map(|example| (example, decode(example))).collect();

    // A finding about a host already names one end of its events. An account can be used anywhere.
    let sources: Vec<Option<IpAddr>> = events
        .iter()
        .map(|(example, event)| broad.account.as_ref().and(source(example, event.as_ref())))
        .collect();
    if let (None, [Some(first), others @ ..]) = (&broad.address, &sources[..])
        && others.iter().all(|other| other.as_ref() == Some(first))
    {
        broad.address = Some(first.to_string().into());
    }

    let peers = if broad.address.is_none() { peer_filter(findings) } else { None };
    let mut activities: BTreeMap<String, BTreeSet<Text>> = BTreeMap::new();
    for ((example, event), source) in events.iter().zip(sources) {
        let mut terms = terms(example, event.as_ref());
        if let Some(source) = source
            && broad.address.as_deref() != Some(source.to_string().as_str())
        {
            terms.push(format!("host:{source}"));
        }
        terms.extend(peers.clone().filter(|_| is_connection(example.class)));

        let titles = example.verdict.rules.iter().map(|hit| hit.title.clone());
        activities.entry(terms.join(" ")).or_default().extend(titles);
    }
    combine(broad, activities)
}

/// Joins the filters of activities, each with the rules that it matched, into few exceptions.
fn combine(broad: Exception, mut activities: BTreeMap<String, BTreeSet<Text>>) -> Vec<Exception> {
    let has_models = broad.rules.contains(MODELS);
    let exemplified: BTreeSet<Text> = activities.values().flatten().cloned().collect();
    let mut remaining: BTreeSet<Text> = broad.rules.difference(&exemplified).cloned().collect();
    if activities.is_empty() {
        return vec![broad];
    }

    // Events that no filter describes get their own exception, which names only their rules.
    let undescribed = activities.remove("").map(|rules| (Vec::new(), rules));
    let mut groups: Vec<(Vec<String>, BTreeSet<Text>)> = Vec::new();
    let budget = (MAX_EXCEPTION_BYTES - RESERVED_BYTES).saturating_sub(broad.scope().len());
    let mut room = 0;
    for (filter, rules) in activities {
        let size = filter.len() + "() OR ".len();
        match groups.last_mut() {
            Some((filters, titles)) if size <= room => {
                filters.push(filter);
                titles.extend(rules);
            }
            _ => {
                groups.push((vec![filter], rules));
                room = budget;
            }
        }
        room = room.saturating_sub(size);
    }

    let exception = |(filters, mut rules): (Vec<String>, BTreeSet<Text>)| {
        rules.append(&mut remaining);
        // An exception without rules would suppress them all.
        if has_models || rules.is_empty() {
            rules.insert(MODELS.into());
        }
        Exception { filter: any_of(filters).map(Text::from), rules, ..broad.clone() }
    };
    groups.into_iter().chain(undescribed).map(exception).collect()
}

fn any_of(mut filters: Vec<String>) -> Option<String> {
    if filters.len() <= 1 {
        return filters.pop();
    }
    Some(format!("({})", filters.join(") OR (")))
}

/// Parses an example's record, unless that needs an added parser or the rest of a cut record.
fn decode(example: &Example) -> Option<Event> {
    let is_same = |event: &Event| [event.class(), EventClass::Window].contains(&example.class);
    stored_record::decode(&example.raw).filter(is_same)
}

/// Returns the address from which an event came. For a record that only an added parser reads, that
/// is the first address in its summary.
fn source(example: &Example, event: Option<&Event>) -> Option<IpAddr> {
    if let Some(event) = event.filter(|event| event.origin.product != "json") {
        let Host::Ip(address) = event.src.as_ref()?.host else { return None };
        return Some(address);
    }

    example.summary.split_whitespace().find_map(|word| {
        let word = word.strip_suffix(':').unwrap_or(word);
        word.parse().ok().or_else(|| Some(word.parse::<SocketAddr>().ok()?.ip()))
    })
}

const fn is_connection(class: EventClass) -> bool {
    matches!(class, EventClass::Flow | EventClass::Http | EventClass::Dns | EventClass::Tls)
}

/// Returns the filter for the servers and domains that the findings' host has contacted. There is
/// none if they change by nature, as those of a scan do, or if the findings do not list them all.
fn peer_filter(findings: &[Finding]) -> Option<String> {
    use FindingClass::{BruteForce, Discovery, DomainGeneration, Scan};

    let mut terms = BTreeSet::new();
    for Finding { class, targets, entity, .. } in findings {
        let is_complete = targets.overflow == 0 && targets.counts.len() < REPLICATED_INDICATORS;
        let is_sweep = matches!(class, Scan | Discovery | BruteForce | DomainGeneration);
        if is_sweep || entity.is_crowd() || !is_complete {
            return None;
        }

        let peers = targets.counts.keys().filter(|target| target_account(target).is_none());
        terms.extend(peers.map(|target| match target_host(target) {
            Some((host, _)) => format!("dst_ip:{}", quote(&host.to_string())),
            // A bare name is a registered domain, a server behind a proxy, or a logging host.
            None => {
                let subdomains = quote_parts(&["", &format!(".{target}")]);
                format!("domain:({name} OR {subdomains}) OR dst_ip:{name}", name = quote(target))
            }
        }));
    }

    let terms = Vec::from_iter(terms);
    let is_few = (1..REPLICATED_INDICATORS).contains(&terms.len());
    is_few.then(|| format!("({})", terms.join(" OR ")))
}

/// A value of an event's field.
struct FieldValue<'a> {
    text: &'a str,
    /// Whether `text` is only its start.
    is_cut: bool,
}

/// Reads a field from the record, or else from the values that the rules have matched.
fn field<'a>(name: &str, example: &'a Example, event: Option<&'a Event>) -> Option<FieldValue<'a>> {
    if let Some(value) = event.and_then(|event| event.extra(name)) {
        return Some(FieldValue { text: value.as_str()?, is_cut: false });
    }

    let mut matched = example.verdict.rules.iter().flat_map(|hit| &hit.fields);
    let (_, text) = matched.find(|(field, text)| field == name && !text.starts_with("[\""))?;
    Some(FieldValue { text, is_cut: text.chars().count() >= MAX_HIT_VALUE_CHARS })
}

/// Returns the terms for the actors and objects of an event. Connections and logons have none.
fn terms(example: &Example, event: Option<&Event>) -> Vec<String> {
    if event.is_some_and(|event| event.body != Body::Generic) {
        return Vec::new();
    }

    let read = |name: &'static str| Some((name, field(name, example, event)?));
    let mut fields: Vec<_> =
        ACTOR_FIELDS.into_iter().chain(OBJECT_FIELDS).filter_map(read).collect();
    let mut programs = ["Image", "NewProcessName", "exe"].into_iter().filter_map(read);
    if programs.any(|(_, program)| is_interpreter(program.text)) {
        fields.extend(read("CommandLine"));
    }
    if let Some(user) = event.and_then(|event| event.user.as_deref())
        && !fields.iter().any(|(_, value)| value.text.eq_ignore_ascii_case(user))
    {
        fields.insert(0, ("user", FieldValue { text: user, is_cut: false }));
    }
    fields.retain(|(_, value)| !matches!(value.text, "" | "-"));

    let mut terms: Vec<String> =
        fields.iter().map(|(name, value)| format!("{name}:{}", notation(value))).collect();
    if terms.is_empty()
        && let Some(Value::Int(id)) = event.and_then(|event| event.extra("EventID"))
    {
        terms.push(format!("EventID:{id}"));
    }
    terms
}

fn is_interpreter(path: &str) -> bool {
    let name = file_name(path).split(['.', '_']).next().unwrap_or_default();
    let name = name.strip_suffix('3').unwrap_or(name);
    INTERPRETERS.iter().any(|interpreter| interpreter.eq_ignore_ascii_case(name))
}

fn notation(&FieldValue { text, is_cut }: &FieldValue<'_>) -> String {
    if is_cut {
        return quote_parts(&[text, ""]);
    }
    if text.len() <= MAX_VALUE_BYTES {
        return quote(text);
    }

    let start = &text[..text.floor_char_boundary(MAX_VALUE_BYTES / 2)];
    let end = &text[text.floor_char_boundary(text.len() - MAX_VALUE_BYTES / 2)..];
    quote_parts(&[start, end])
}
