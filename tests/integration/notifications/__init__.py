"""These integration tests cover notifications and their delivery channels."""
