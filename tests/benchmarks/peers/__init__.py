"""Measures the engine beside Camunda 7 and Flowable. Run it with `make bench-peers`."""
