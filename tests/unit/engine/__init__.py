"""These unit tests cover the process engine."""
