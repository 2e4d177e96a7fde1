"""One module per section. Each has a function `measure`, which yields its tables."""
