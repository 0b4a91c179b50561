"""The benchmarks that `saanphaen bench` runs."""
