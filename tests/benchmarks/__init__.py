"""The benchmarks of speed, storage and memory, which `make bench` runs."""
