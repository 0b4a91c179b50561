"""A run is put right by hand, with a second person."""
