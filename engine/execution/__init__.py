"""Executes commands: loads an instance's state, runs it to its next wait states and stores the effects as rows."""
