"""Benchmarks that `make bench` runs after those of `saanphaen bench`."""
