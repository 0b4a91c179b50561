"""Rules and data of partnerships and their commitments."""
