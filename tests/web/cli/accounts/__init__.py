"""These tests cover the commands for accounts and people."""
