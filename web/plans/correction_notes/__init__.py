"""The page that adds a correction note, and the functions with which other pages show notes."""
