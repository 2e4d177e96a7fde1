//! The loop shared by most actuators: read the state, change it if necessary, and read it again.
//!
//! `reconcile` has a `Reconciler` read the state, and sends its `change` unless there is an
//! `outcome`. `Progress::Unknown` means that a change may have taken effect.

use super::{IoReply, IoRequest, Progress};

/// Attempts for a change that conflicts with concurrent ones. This many nodes may act at once.
const MAX_ATTEMPTS: usize = 8;

/// A desired state and the requests that reach it, with the observed state `S` and result `T`.
pub(super) trait Reconciler<S, T> {
    fn read_request(&self) -> IoRequest;
    fn read(&self, reply: &IoReply) -> Result<S, String>;
    /// Returns the result if `observed` is the desired state.
    fn outcome(&self, observed: &S) -> Option<T>;
    /// Returns the request that establishes the desired state.
    fn change(&self, observed: &S) -> Result<IoRequest, String>;
    /// Returns whether a concurrent change occurred, which makes a rejected change worth retrying.
    fn has_conflict(&self, _before: &S, _after: &S) -> bool {
        false
    }
}

/// Returns the next step, given the replies to alternating reads and changes.
pub(super) fn reconcile<S, T>(
    reconciler: &impl Reconciler<S, T>,
    replies: &[IoReply],
) -> Progress<T> {
    // Only an odd number of replies ends with a read.
    let (earlier, last) = match replies {
        [earlier @ .., last] if earlier.len() % 2 == 0 => (earlier, last),
        _ => return Progress::Request(reconciler.read_request()),
    };

    let observed = match (reconciler.read(last), earlier) {
        (Ok(observed), _) => observed,
        (Err(reason), []) => return Progress::Failed(reason),
        (Err(reason), _) => {
            return Progress::Unknown(format!("cannot verify the change: {reason}"));
        }
    };
    if let Some(outcome) = reconciler.outcome(&observed) {
        return Progress::Done(outcome);
    }

    // The last change did not reach the desired state. Only a conflict justifies another.
    if let [.., before, change] = earlier {
        let conflicted =
            reconciler.read(before).is_ok_and(|before| reconciler.has_conflict(&before, &observed));
        if let IoReply::Lost(reason) = change {
            return Progress::Unknown(format!("no reply, and the change is not visible: {reason}"));
        }
        let Some(reason) = change.error() else {
            return Progress::Failed("success was reported, but nothing changed".into());
        };
        // The emergency stop withholds one change, and takes any later one for a rollback.
        let is_unsent = matches!(change, IoReply::Unsent(_));
        if is_unsent || !conflicted || earlier.len() / 2 >= MAX_ATTEMPTS {
            return Progress::Failed(reason);
        }
    }

    reconciler.change(&observed).map_or_else(Progress::Failed, Progress::Request)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::actions::tests::{failed, run_to_end, succeeded};

    /// A firewall that someone else changes between any two reads.
    struct Contended;

    impl Reconciler<(), ()> for Contended {
        fn read_request(&self) -> IoRequest {
            IoRequest::Program {
                argv: Vec::new(),
                env: Vec::new(),
                input: String::new(),
                mutates: false,
            }
        }

        fn read(&self, _: &IoReply) -> Result<(), String> {
            Ok(())
        }

        fn outcome(&self, (): &()) -> Option<()> {
            None
        }

        fn change(&self, (): &()) -> Result<IoRequest, String> {
            Ok(IoRequest::Program {
                argv: Vec::new(),
                env: Vec::new(),
                input: String::new(),
                mutates: true,
            })
        }

        fn has_conflict(&self, (): &(), (): &()) -> bool {
            true
        }
    }

    /// Counts the changes that are attempted if each of them gets `reply`.
    fn count_changes(reply: &IoReply) -> usize {
        let mut changes = 0;
        let perform = |request: &IoRequest| {
            changes += usize::from(request.is_mutating());
            if request.is_mutating() { reply.clone() } else { succeeded("") }
        };
        let end = run_to_end(|replies| reconcile(&Contended, replies), perform);
        assert_eq!(end, Progress::Failed(reply.error().unwrap()));
        changes
    }

    #[test]
    fn conflicting_change_is_retried_up_to_the_limit() {
        assert_eq!(count_changes(&failed("File exists")), MAX_ATTEMPTS);
    }

    #[test]
    fn change_withheld_by_the_emergency_stop_is_not_retried() {
        assert_eq!(count_changes(&IoReply::Unsent("all responses are stopped".into())), 1);
    }
}
