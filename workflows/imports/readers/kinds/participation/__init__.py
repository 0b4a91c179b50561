"""These modules read lists of opinions and stakeholders."""
