"""Process analytics on real history."""
