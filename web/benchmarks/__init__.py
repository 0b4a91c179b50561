"""All benchmarks, and the runner behind `saanphaen bench`."""
