//! Captures panics in nodes. tokio catches task panics, so a node would otherwise keep running
//! without the failed task.

use std::cell::RefCell;
use std::panic;
use std::sync::Once;

thread_local! {
    /// Panic messages of the run on this thread.
    static PANICS: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Starts recording panics on this thread and clears earlier ones. The previous panic hook still
/// runs.
pub fn capture() {
    static INSTALL_HOOK: Once = Once::new();
    INSTALL_HOOK.call_once(|| {
        let previous = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            // The thread-local is unavailable while the thread exits.
            let _ending = PANICS.try_with(|all| all.borrow_mut().push(info.to_string()));
            previous(info);
        }));
    });
    drop(take());
}

pub fn take() -> Vec<String> {
    PANICS.take()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn task_panic_is_captured() {
        capture();
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        let task = runtime.spawn(async { panic!("no such workload") });
        assert!(runtime.block_on(task).is_err());
        let all = take();
        assert!(all.len() == 1 && all[0].contains("no such workload"), "{all:?}");
        assert!(take().is_empty());
    }
}
