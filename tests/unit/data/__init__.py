"""These unit tests cover the readers of statistical tables."""
