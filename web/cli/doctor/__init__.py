"""The `saanphaen doctor` command, which checks an installation without changing it and suggests fixes."""
