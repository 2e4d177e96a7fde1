//! Gives tests the built-in content. They read it from disk, so an edit compiles nothing.

use crate::files_under;
use std::path::{Path, PathBuf};

#[doc(hidden)]
pub use ctor::declarative::ctor;

/// Installs the content before the first test starts. Invoke it once, in the crate root.
///
/// libtest has no setup hook. If each test installed the content, one that forgot would fail only
/// when it happened to run first.
#[macro_export]
macro_rules! install_content {
    () => {
        // SAFETY: `install` only allocates, reads files and sets a `OnceLock`. None of that needs
        // the setup that precedes `main`, or another constructor.
        $crate::content::ctor! {
            #[ctor(unsafe)]
            fn install_content() {
                $crate::content::install();
            }
        }
    };
}

/// Reads `content/`, and passes it to the engine.
pub fn install() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../content");
    let read = |path: &PathBuf| -> built_in::File {
        let name = path.strip_prefix(&root).unwrap().display().to_string();
        (name.leak(), std::fs::read_to_string(path).unwrap().leak())
    };

    let paths = [files_under(&root, "yml"), files_under(&root, "txt")].concat();
    built_in::install(|| paths.iter().map(read).collect());
}
