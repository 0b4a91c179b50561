"""Begins an installation: answers, settings file, keys, database, the first administrator, units of systemd."""
