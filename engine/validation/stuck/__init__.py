"""Finds a path on which a process instance certainly gets stuck. See docs/development/stuck-paths.md."""
