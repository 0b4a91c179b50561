"""These integration tests cover notifications of new tasks."""
