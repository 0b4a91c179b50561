"""These integration tests cover test runs of processes."""
