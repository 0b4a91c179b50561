"""These helpers start the demo."""
