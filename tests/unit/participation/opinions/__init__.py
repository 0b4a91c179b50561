"""These unit tests cover the opinion register."""
