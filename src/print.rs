//! Replacements for the standard print macros that tolerate a closed pipe (`watchfire … | head`).
//! Further output is discarded, but the command's effects and exit code stay the same.

use crate::exit;
use std::fmt::Arguments;
use std::io::{ErrorKind, Write as _};

/// Like [`std::println`], but does not panic on a closed pipe.
macro_rules! println {
    () => { $crate::print::write(format_args!("\n")) };
    ($($what:tt)*) => { $crate::print::write(format_args!("{}\n", format_args!($($what)*))) };
}

/// Like [`std::print`], but does not panic on a closed pipe.
macro_rules! print {
    ($($what:tt)*) => { $crate::print::write(format_args!($($what)*)) };
}

/// Like [`std::eprintln`], but does not panic on a closed pipe.
macro_rules! eprintln {
    ($($what:tt)*) => {{
        use std::io::Write as _;
        // There is nowhere left to report this error.
        let _ = writeln!(std::io::stderr().lock(), $($what)*);
    }};
}

/// Writes to standard output. Any error other than a broken pipe exits the process.
pub fn write(args: Arguments<'_>) {
    if let Err(error) = std::io::stdout().lock().write_fmt(args)
        && error.kind() != ErrorKind::BrokenPipe
    {
        eprintln!("watchfire: standard output: {error}");
        std::process::exit(exit::FAILED.into());
    }
}
