"""Pages on which a plan sends and imports sealed files."""
