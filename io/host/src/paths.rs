//! Locates the state directory according to the XDG Base Directory Specification.

use std::ffi::OsString;
use std::path::PathBuf;

const APP_DIR: &str = "watchfire";

/// Returns the state directory: `explicit`, else `$XDG_STATE_HOME/watchfire`, else
/// `~/.local/state/watchfire`, else `./.watchfire`. It need not exist yet.
pub fn state_dir(explicit: Option<PathBuf>) -> PathBuf {
    explicit.unwrap_or_else(|| default_state_dir(platform::process::variable_os))
}

/// Returns the default for an environment. The specification requires relative paths to be ignored.
fn default_state_dir(env: impl Fn(&str) -> Option<OsString>) -> PathBuf {
    let absolute = |name| env(name).map(PathBuf::from).filter(|path| path.is_absolute());
    if let Some(state) = absolute("XDG_STATE_HOME") {
        state.join(APP_DIR)
    } else if let Some(home) = absolute("HOME") {
        home.join(".local/state").join(APP_DIR)
    } else {
        PathBuf::from(".").join(format!(".{APP_DIR}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn state_dir_follows_precedence() {
        let dir = |xdg: Option<&str>, home: Option<&str>| {
            default_state_dir(|name| match name {
                "XDG_STATE_HOME" => xdg.map(Into::into),
                "HOME" => home.map(Into::into),
                _ => None,
            })
        };
        assert_eq!(dir(Some("/x"), Some("/h")), PathBuf::from("/x/watchfire"));
        assert_eq!(dir(Some("relative"), Some("/h")), PathBuf::from("/h/.local/state/watchfire"));
        assert_eq!(dir(Some(""), Some("/h")), PathBuf::from("/h/.local/state/watchfire"));
        assert_eq!(dir(None, None), PathBuf::from("./.watchfire"));
        assert_eq!(state_dir(Some("/asked".into())), PathBuf::from("/asked"));
    }
}
