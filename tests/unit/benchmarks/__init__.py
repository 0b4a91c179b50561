"""These tests cover the calculations of the benchmarks."""
