"""These helpers edit, run and repair processes."""
