"""These integration tests cover process diagrams and the inbox."""
