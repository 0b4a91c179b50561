"""These unit tests cover test runs of processes."""
