"""Merges and describes the answers that people have typed into a task form but not yet submitted."""
