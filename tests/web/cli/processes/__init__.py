"""These tests cover the commands that validate, evaluate and deploy diagrams."""
