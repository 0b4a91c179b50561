"""These integration tests cover imports and their undo."""
