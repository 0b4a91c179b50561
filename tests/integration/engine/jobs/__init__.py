"""These integration tests cover the engine's jobs and its worker."""
