"""These integration tests cover the database, background jobs and the read cache."""
