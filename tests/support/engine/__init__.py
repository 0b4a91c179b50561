"""These helpers build diagrams, drive the engine and check its state."""
