//! Lets the tests of single crates reuse the build of the whole workspace.
//!
//! Cargo chooses the features of dependencies from the selected packages, so `cargo test -p NAME`
//! compiles most of them again. The alias `cargo test-only` also selects this package, which
//! contributes the features of the whole product. It has no tests, so nothing is built for it.

use watchfire as _;
