"""These integration tests cover migrating instances to another version."""
