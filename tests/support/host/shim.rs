//! Injects faults into real nodes.

use crate::support::command::run_ok;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// An `LD_PRELOAD` shim. It fails syncs with EIO while the file named by `FAULT` exists, advances
/// the wall clock by `AHEAD` seconds, and occupies `BALLAST` MiB of memory.
const SHIM: &str = r#"
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
static int bad(void) { const char *f = getenv("FAULT"); return f && access(f, F_OK) == 0; }
#define SYNC(name) int name(int fd) { \
    if (bad()) { errno = EIO; return -1; } \
    int (*real)(int) = (int (*)(int))dlsym(RTLD_NEXT, #name); \
    return real(fd); }
SYNC(fsync)
SYNC(fdatasync)
__attribute__((constructor)) static void occupy(void) {
    size_t size = getenv("BALLAST") ? (size_t)atoi(getenv("BALLAST")) << 20 : 0;
    volatile char *memory = malloc(size);
    for (size_t at = 0; at < size; at += 4096) memory[at] = 1;
}
int clock_gettime(clockid_t clock, struct timespec *now) {
    static int (*real)(clockid_t, struct timespec *);
    if (!real) real = (int (*)(clockid_t, struct timespec *))dlsym(RTLD_NEXT, "clock_gettime");
    const char *ahead = getenv("AHEAD");
    int failed = real(clock, now);
    if (ahead && !failed && clock == CLOCK_REALTIME) now->tv_sec += atoi(ahead);
    return failed;
}
"#;

pub fn compile_shim(dir: &Path) -> Option<PathBuf> {
    let source = dir.join("shim.c");
    let shim = dir.join("shim.so");
    fs::write(&source, SHIM).unwrap();
    run_ok(Command::new("cc").args(["-shared", "-fPIC", "-o"]).arg(&shim).arg(&source).arg("-ldl"));
    Some(shim)
}
