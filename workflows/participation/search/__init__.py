"""Makes opinions, meetings and agreements searchable."""
