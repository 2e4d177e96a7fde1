//! Looks up many dotted field names in one pass over a record.

use super::Value;
use crate::Text;
use smart_default::SmartDefault;
use std::collections::BTreeMap;

const BUCKETS: usize = 128;

/// The index of a dotted name in a [`PathTable`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct PathId(u32);

/// The parent of all top-level names. It never has a value.
const ROOT: PathId = PathId(0);

/// A set of dotted names that ignore ASCII case, stored as a tree of their segments.
#[derive(Debug, SmartDefault)]
pub struct PathTable {
    /// The index of each path, by its parent and its last segment in lowercase.
    ids: BTreeMap<(PathId, Text), PathId>,
    /// The same edges, each in its [`bucket`].
    #[default(Box::new([const { Vec::new() }; BUCKETS]))]
    buckets: Box<[Vec<Edge>; BUCKETS]>,
}

#[derive(Debug)]
struct Edge {
    parent: PathId,
    segment: Box<str>,
    child: PathId,
}

/// Hashes only the first byte of a name, so that a record's other fields cost almost nothing, and
/// a name with dots is found in the bucket of its first segment.
fn bucket(parent: PathId, name: &[u8]) -> usize {
    const LOWERCASE_BIT: u8 = 0x20;

    // An empty segment must share its bucket with the names that start with a dot.
    let initial = name.first().unwrap_or(&b'.') | LOWERCASE_BIT;
    // The factor exceeds the 26 letters, so consecutive parents use different buckets.
    (parent.0 as usize * 27 + usize::from(initial)) % BUCKETS
}

impl PathTable {
    /// Adds a dotted name if it is new, and returns its index.
    pub fn insert(&mut self, path: &str) -> PathId {
        path.split('.').fold(ROOT, |parent, segment| self.insert_child(parent, segment))
    }

    fn insert_child(&mut self, parent: PathId, segment: &str) -> PathId {
        // Index 0 is the root.
        let child = PathId(self.ids.len() as u32 + 1);
        let key = (parent, Text::from(segment).to_ascii_lowercase());
        *self.ids.entry(key).or_insert_with(|| {
            let edge = Edge { parent, segment: segment.into(), child };
            self.buckets[bucket(parent, segment.as_bytes())].push(edge);
            child
        })
    }

    /// Finds the values of all paths. A path descends into objects and into every element of a
    /// list, and the name of a field may itself contain dots.
    pub fn resolve<'f>(&self, fields: &'f [(Text, Value)]) -> PathValues<'f> {
        let mut values = PathValues { first: vec![None; self.ids.len() + 1], more: Vec::new() };
        self.collect(ROOT, fields, &mut values);
        values
    }

    fn collect<'f>(&self, parent: PathId, fields: &'f [(Text, Value)], out: &mut PathValues<'f>) {
        for (name, value) in fields {
            let Some(path) = self.find(parent, name.as_bytes()) else { continue };
            match &mut out.first[path.0 as usize] {
                first @ None => *first = Some(value),
                Some(_) => out.more.push((path, value)),
            }
            if matches!(value, Value::Map(_) | Value::List(_)) {
                self.descend(path, value, out);
            }
        }
    }

    fn descend<'f>(&self, parent: PathId, value: &'f Value, out: &mut PathValues<'f>) {
        match value {
            Value::Map(members) => self.collect(parent, members, out),
            Value::List(items) => {
                for item in items {
                    self.descend(parent, item, out);
                }
            }
            _ => {}
        }
    }

    /// Returns the path of the field `name` below `parent`.
    #[inline]
    fn find(&self, mut parent: PathId, mut name: &[u8]) -> Option<PathId> {
        loop {
            let (child, rest) = self.buckets[bucket(parent, name)].iter().find_map(|edge| {
                let segment = edge.segment.as_bytes();
                let (start, rest) = name.split_at_checked(segment.len())?;
                // Most logs spell a name as the table does, and that comparison is faster.
                let is_match = edge.parent == parent
                    && matches!(rest, [] | [b'.', ..])
                    && (start == segment || start.eq_ignore_ascii_case(segment));
                is_match.then_some((edge.child, rest))
            })?;

            let Some((_dot, rest)) = rest.split_first() else { return Some(child) };
            parent = child;
            name = rest;
        }
    }
}

/// The values that one record has for the paths of a [`PathTable`].
#[derive(Debug)]
pub struct PathValues<'f> {
    /// The first value of each path.
    first: Vec<Option<&'f Value>>,
    /// The further values of paths that lead through a list, or whose names repeat.
    more: Vec<(PathId, &'f Value)>,
}

impl<'f> PathValues<'f> {
    /// Returns the values of `path` in the order of the record. A list counts as one value.
    #[inline]
    pub fn get(&self, path: PathId) -> impl Iterator<Item = &'f Value> {
        let first = self.first[path.0 as usize];
        let more = if first.is_some() { &self.more[..] } else { &[] };
        let further = more.iter().filter(move |(id, _)| *id == path).map(|(_, value)| *value);
        first.into_iter().chain(further)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::event::path_after;
    use proptest::prelude::*;

    /// Few names, so that they repeat and share buckets and prefixes.
    const NAME: &str = r"(a|A|ab|b|é)(\.(a|AB|b)){0,2}";

    fn fields(value: impl Strategy<Value = Value>) -> impl Strategy<Value = Vec<(Text, Value)>> {
        prop::collection::vec((NAME.prop_map(Text::from), value), 0..6)
    }

    fn value() -> impl Strategy<Value = Value> {
        any::<i64>().prop_map(Value::Int).prop_recursive(4, 40, 4, |inner| {
            let list = prop::collection::vec(inner.clone(), 0..4).prop_map(Value::List);
            prop_oneof![list, fields(inner).prop_map(Value::Map)]
        })
    }

    fn search<'f>(value: &'f Value, path: &str) -> Vec<&'f Value> {
        let in_field = |(name, value): &'f (Text, Value)| match path_after(path, name) {
            None => Vec::new(),
            Some("") => vec![value],
            Some(rest) => search(value, rest),
        };
        match value {
            Value::Map(members) => members.iter().flat_map(in_field).collect(),
            Value::List(items) => items.iter().flat_map(|item| search(item, path)).collect(),
            _ => Vec::new(),
        }
    }

    proptest! {
        #[test]
        fn table_finds_what_a_search_by_name_finds(
            fields in fields(value()),
            paths in prop::collection::vec(NAME, 0..30),
        ) {
            let mut table = PathTable::default();
            let ids: Vec<_> = paths.iter().map(|path| table.insert(path)).collect();
            let (values, record) = (table.resolve(&fields), Value::Map(fields.clone()));
            for (path, id) in paths.iter().zip(ids) {
                prop_assert_eq!(values.get(id).collect::<Vec<_>>(), search(&record, path));
            }
        }
    }

    #[test]
    fn name_may_be_empty_or_end_with_a_dot() {
        let names = ["", "No.", ".a", "a..b"];
        let fields: Vec<_> = names.map(|name| (name.into(), Value::Text(name.into()))).into();
        let mut table = PathTable::default();
        let ids = names.map(|name| table.insert(name));
        for (id, (_, value)) in ids.into_iter().zip(&fields) {
            assert_eq!(table.resolve(&fields).get(id).collect::<Vec<_>>(), [value]);
        }
    }
}
