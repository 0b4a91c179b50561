"""The page on which staff preview and release what the public sees of a year."""
