"""The needs that agencies have stated for a plan."""
