//! Input errors.

/// A failure of an input as a whole.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot receive syslog datagrams over UDP: {0}")]
    Datagrams(std::io::Error),
    #[error(transparent)]
    Read(#[from] host::read::Error),
    #[error(transparent)]
    Follow(#[from] host::follow::Error),
    #[error("cannot resume: invalid stored position for this log: {0}")]
    Position(String),
    #[error("internal error: the log reader panicked; please report this")]
    Panicked,
}

/// Formats an error without the input's name, for contexts that already show it.
pub fn reason(name: &str, error: &Error) -> String {
    let text = error.to_string();
    let bare = text.strip_prefix(name).and_then(|rest| rest.strip_prefix(": "));
    bare.map_or(text.clone(), ToOwned::to_owned)
}
