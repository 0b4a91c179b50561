"""Acceptance tests that run whole planning scenarios through the services that the web pages use."""
