"""These tests cover the commands that set up and maintain an installation."""
