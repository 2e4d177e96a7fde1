//! Why an input cannot be read on.

/// What went wrong with an input as a whole.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Its socket can no longer be read.
    #[error("datagrams: {0}")]
    Datagrams(std::io::Error),
    /// It cannot be read.
    #[error(transparent)]
    Read(#[from] host::read::Error),
    /// It cannot be followed.
    #[error(transparent)]
    Follow(#[from] host::follow::Error),
    /// A stored position is not readable.
    #[error("stored position: {0}")]
    Position(String),
    /// A blocking read panicked.
    #[error("reading panicked")]
    Panicked,
}

/// An error without the input's name, for places where that stands already.
pub fn reason(name: &str, error: &Error) -> String {
    let text = error.to_string();
    let bare = text.strip_prefix(name).and_then(|rest| rest.strip_prefix(": "));
    bare.map_or(text.clone(), ToOwned::to_owned)
}
