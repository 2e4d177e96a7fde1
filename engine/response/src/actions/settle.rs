//! The reconciliation loop shared by most actuators: read the state, change it if necessary, and
//! read it again.

use super::{Next, Reply, Request};

/// Maximum attempts for a change that conflicts with concurrent ones. This many nodes may act at
/// once.
const TRIES: usize = 8;

/// A desired state and the requests that reach it. `S` is the observed state, and `T` is the
/// result.
pub(super) trait Matter<S, T> {
    /// Returns the request that reads the current state.
    fn look(&self) -> Request;
    /// Parses the reply to that request.
    ///
    /// # Errors
    /// Returns a message if the state cannot be determined.
    fn read(&self, reply: &Reply) -> Result<S, String>;
    /// Returns the result if `observed` is the desired state.
    fn settled(&self, seen: &S) -> Option<T>;
    /// Returns the request that establishes the desired state.
    ///
    /// # Errors
    /// Returns a message if that is impossible.
    fn change(&self, seen: &S) -> Result<Request, String>;
    /// Returns whether a concurrent change occurred, which makes a rejected change worth retrying.
    fn moved(&self, _before: &S, _after: &S) -> bool {
        false
    }
}

/// Returns the next step, given the replies to alternating reads and changes.
pub(super) fn settle<S, T>(matter: &impl Matter<S, T>, replies: &[Reply]) -> Next<T> {
    let (earlier, last) = match replies {
        [earlier @ .., last] if earlier.len() % 2 == 0 => (earlier, last),
        _ => return Next::Ask(matter.look()),
    };
    let seen = match (matter.read(last), earlier) {
        (Ok(seen), _) => seen,
        (Err(why), []) => return Next::Failed(why),
        (Err(why), _) => return Next::Unknown(format!("it cannot be read back: {why}")),
    };
    if let Some(told) = matter.settled(&seen) {
        return Next::Done(told);
    }
    if let [.., before, change] = earlier {
        let moved = matter.read(before).is_ok_and(|before| matter.moved(&before, &seen));
        match (change, change.refusal()) {
            (Reply::Lost(why), _) => {
                return Next::Unknown(format!("no answer, and it is not there yet: {why}"));
            }
            (_, None) => {
                return Next::Failed("the actuator says that it is done, and it is not".to_owned());
            }
            (_, Some(why)) if !moved || earlier.len() / 2 >= TRIES => return Next::Failed(why),
            (_, Some(_)) => {}
        }
    }
    matter.change(&seen).map_or_else(Next::Failed, Next::Ask)
}
