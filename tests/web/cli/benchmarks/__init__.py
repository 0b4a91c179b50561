"""These tests cover the `saanphaen bench` command."""
