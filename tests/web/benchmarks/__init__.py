"""These tests cover the workloads and costs that the benchmarks measure."""
