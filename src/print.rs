//! Replacements for the standard print macros that tolerate a closed pipe (`watchfire … | head`).
//! Further output is discarded, but the command's effects and exit code stay the same.
//!
//! They also escape control characters, because any message may quote a log, a rule or a file name.

use crate::exit;
use formatting::escape_controls;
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
    ($($what:tt)*) => { eprint!("{}\n", format_args!($($what)*)) };
}

/// Like [`std::eprint`], but does not panic on a closed pipe.
macro_rules! eprint {
    ($($what:tt)*) => { $crate::print::write_error(format_args!($($what)*)) };
}

pub fn write_error(args: Arguments<'_>) {
    // There is nowhere left to report this error.
    let _ = platform::process::stderr().write_all(escape_controls(&args.to_string()).as_bytes());
}

/// Writes to standard output. Any error other than a broken pipe exits the process.
pub fn write(args: Arguments<'_>) {
    if let Err(error) =
        platform::process::stdout().write_all(escape_controls(&args.to_string()).as_bytes())
        && error.kind() != ErrorKind::BrokenPipe
    {
        eprintln!("watchfire: standard output: {error}");
        std::process::exit(exit::FAILED.into());
    }
}

/// Prints the help or a usage error.
pub fn usage(message: &clap::Error) {
    match (platform::is_simulated(), message.use_stderr()) {
        // Only clap can add colors, but it always writes to the host's streams.
        (false, _) => _ = message.print(),
        (true, true) => eprint!("{message}"),
        (true, false) => print!("{message}"),
    }
}
