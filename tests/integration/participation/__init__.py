"""These integration tests cover opinions, committees and partnerships."""
