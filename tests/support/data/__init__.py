"""These helpers fill the data catalogue."""
