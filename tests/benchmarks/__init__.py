"""Benchmarks of whole features. They build their data with the tests' helpers, so the wheel leaves them out."""
