"""Shared parts of the soak tests: installations, HTTP clients, simulated users and database checks."""
