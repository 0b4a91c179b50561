"""These modules recognise, check and store uploaded files under their SHA-256 hash."""
