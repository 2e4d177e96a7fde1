//! A recursion limit for deserializing nested values. The codec bounds lengths but not depth, so
//! hostile input could otherwise overflow the stack.

use crate::limits::MAX_VALUE_DEPTH;
use serde::de::{Deserialize, Deserializer, Error};
use std::cell::Cell;

thread_local! {
    static DEPTH: Cell<usize> = const { Cell::new(0) };
}

/// An RAII guard for one level of nesting.
struct DepthGuard;

impl DepthGuard {
    fn enter() -> Option<Self> {
        let depth = DEPTH.get();
        if depth >= MAX_VALUE_DEPTH {
            return None;
        }
        DEPTH.set(depth + 1);
        Some(Self)
    }
}

impl Drop for DepthGuard {
    fn drop(&mut self) {
        DEPTH.set(DEPTH.get() - 1);
    }
}

/// Deserializes the contents of a nested value, failing at the depth limit.
pub(super) fn bounded<'de, T, D>(deserializer: D) -> Result<T, D::Error>
where
    T: Deserialize<'de>,
    D: Deserializer<'de>,
{
    // The guard counts this level until the contents have been read, also if that fails.
    let _guard =
        DepthGuard::enter().ok_or_else(|| D::Error::custom("values are nested too deeply"))?;
    T::deserialize(deserializer)
}

#[cfg(test)]
mod tests {
    use crate::codec;
    use crate::event::Value;
    use crate::limits::MAX_VALUE_DEPTH;

    fn nested(depth: usize) -> Value {
        (0..depth).fold(Value::Null, |inner, _| Value::List(vec![inner]))
    }

    #[test]
    fn nesting_beyond_limit_fails_without_stack_overflow() {
        let deepest = nested(MAX_VALUE_DEPTH);
        let bytes = codec::encode(1, &deepest).unwrap();
        assert_eq!(codec::decode::<Value>(1, &bytes).unwrap(), deepest);
        let bytes = codec::encode(1, &nested(MAX_VALUE_DEPTH + 1)).unwrap();
        assert!(codec::decode::<Value>(1, &bytes).unwrap_err().to_string().contains("too deep"));
        // A million nested lists: the list tag and a length of one, repeated.
        let list = codec::encode(1, &Value::List(vec![])).unwrap();
        let (tag, one) = (&list[1..5], 1u64.to_le_bytes());
        let hostile: Vec<u8> =
            [1].into_iter().chain([tag, &one].concat().repeat(1_000_000)).collect();
        assert!(codec::decode::<Value>(1, &hostile).is_err());
        // The failed decodes must have restored the depth counter.
        let bytes = codec::encode(1, &deepest).unwrap();
        assert!(codec::decode::<Value>(1, &bytes).is_ok());
    }
}
