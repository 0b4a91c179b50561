"""These unit tests cover notifications and email."""
