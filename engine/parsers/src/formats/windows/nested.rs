//! Flattens the JSON of EVTX files, `{"Event":{"System":..}}`, while it is parsed.
//!
//! Such a record has a dozen small objects, which would be built only to be taken apart. The fields
//! are the same as those of [`super::flatten_native`].

use super::{
    ATTRIBUTES, Shape, attribute_name, element_name, flatten_data_field, flatten_element_member,
    flatten_native_field, flatten_part, flatten_system_field,
};
use crate::json::{Fields, Member, Reader};

/// Returns the flat fields of a record, or `None` if it has another form or is invalid.
pub(super) fn flatten(record: &[u8]) -> Option<Fields> {
    if !record.starts_with(br#"{"Event":{"#) {
        return None;
    }

    let reader = Reader::new(str::from_utf8(record).ok()?);
    let mut flat = Fields::with_capacity(reader.estimated_fields());
    reader.walk(|member| match member.name {
        "Event" => read_event(member, &mut flat),
        name => flatten_native_field(name.into(), member.value()?, Shape::Native, &mut flat).ok(),
    })?;
    Some(flat)
}

fn read_event(event: Member<'_, '_>, flat: &mut Fields) -> Option<()> {
    let mut has_system = false;
    event.walk(|part| match part.name {
        "System" => {
            has_system = true;
            part.walk(|element| read_system_element(element, flat))
        }
        "EventData" if part.is_object() => part.walk(|field| {
            flatten_data_field(field.name.into(), field.value()?, flat);
            Some(())
        }),
        // The event's only attribute is its XML namespace.
        "#attributes" => part.walk(|attribute| attribute.skip()),
        name => {
            flatten_part(name.into(), part.value()?, flat);
            Some(())
        }
    })?;
    has_system.then_some(())
}

fn read_system_element(element: Member<'_, '_>, flat: &mut Fields) -> Option<()> {
    if !element.is_object() {
        flatten_system_field(element.name.into(), element.value()?, flat);
        return Some(());
    }

    let name = element_name(element.name);
    element.walk(|member| {
        if ATTRIBUTES.contains(&member.name) && member.is_object() {
            return member.walk(|attribute| {
                flat.push((attribute_name(name, attribute.name), attribute.value()?));
                Some(())
            });
        }
        flatten_element_member(name, member.name, member.value()?, flat);
        Some(())
    })
}

#[cfg(test)]
mod tests {
    use super::super::{flatten_native, shape};
    use super::*;
    use crate::json;
    use crate::limits::{MAX_JSON_DEPTH, MAX_JSON_MEMBERS};
    use proptest::collection::vec;
    use proptest::prelude::*;
    use proptest::sample::select;

    const NAMES: &str = "#attributes @attributes #text Value Name Data Provider Provider_Name \
                         Provider_attributes TimeCreated SystemTime EventData UserData";
    const SCALARS: &[&str] = &["null", "7", r#""a\\b""#, r#"["a",{"Name":"b"}]"#];

    fn flatten_parsed(record: &str) -> Option<Fields> {
        let fields = json::parse(record).ok()?;
        let shape = shape(&fields)?;
        flatten_native(fields, shape).ok()
    }

    fn objects(values: impl Strategy<Value = String>) -> impl Strategy<Value = String> {
        let names: Vec<&str> = NAMES.split(' ').collect();
        let member =
            (select(names), values).prop_map(|(name, value)| format!("\"{name}\": {value}"));
        vec(member, 0..4).prop_map(|members| format!("{{{}}}", members.join(", ")))
    }

    fn values() -> BoxedStrategy<String> {
        select(SCALARS).prop_map(str::to_owned).prop_recursive(3, 20, 3, objects).boxed()
    }

    proptest! {
        #[test]
        fn fields_equal_those_of_a_full_parse(
            system in objects(values()),
            data in values(),
            other in values(),
            cut in 0..200_usize,
        ) {
            let parts = format!(r#""EventData":{data},"System":{system},"UserData":{other}"#);
            let mut record = format!(r#"{{"Event":{{{parts}}},"Provider":{other}}}"#);
            prop_assert_eq!(flatten(record.as_bytes()), flatten_parsed(&record));

            record.remove(cut % record.len());
            if let Some(fields) = flatten(record.as_bytes()) {
                prop_assert_eq!(Some(fields), flatten_parsed(&record));
            }
        }
    }

    #[test]
    fn limits_equal_those_of_a_full_parse() {
        for margin in 0..6 {
            let depth = MAX_JSON_DEPTH - margin;
            let deep = format!(r#""a":{}{}"#, "[".repeat(depth), "]".repeat(depth));
            let wide = vec![r#""a":1"#; MAX_JSON_MEMBERS - margin].join(",");
            for members in [deep, wide] {
                let record = format!(r#"{{"Event":{{"System":{{{members}}}}}}}"#);
                assert_eq!(flatten(record.as_bytes()), flatten_parsed(&record));
            }
        }
    }
}
