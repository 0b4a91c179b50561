"""These integration tests cover the engine's public API in a host program."""
