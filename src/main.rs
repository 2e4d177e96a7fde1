//! The `watchfire` binary. The commands are in a library, so that tests can run them in simulation.

fn main() -> std::process::ExitCode {
    allocator::configure();
    watchfire::execute(std::env::args_os().collect())
}
