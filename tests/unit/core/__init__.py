"""These unit tests cover the shared building blocks."""
