"""These tests cover the commands that read and import tables."""
