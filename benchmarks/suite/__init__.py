"""The benchmarks: `cli` runs the modules of `sections`, and the other modules support them."""
