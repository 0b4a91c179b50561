"""These integration tests cover incidents and repairs of instances."""
