"""These modules read lists of opinions and stakeholders, and the replies to surveys."""
