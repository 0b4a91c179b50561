"""Upgrade tests, which check that the databases of released versions keep working in later versions."""
