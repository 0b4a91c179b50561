"""The `saanphaen init` command, which sets up the settings, database, first administrator and services."""
