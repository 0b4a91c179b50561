"""These unit tests cover the settings and storage of an installation."""
