"""Benchmarks of pages, imports and the web server."""
