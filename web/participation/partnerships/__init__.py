"""Pages of partnerships and their commitments."""
