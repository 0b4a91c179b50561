"""Benchmarks of the process engine and its deadlines."""
