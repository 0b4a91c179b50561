"""These scenarios cover the demo and the replays."""
