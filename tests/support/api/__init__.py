"""These helpers provide clients and processes for the tests of the HTTP API."""
