"""These modules send queued messages and digests, and log the results."""
