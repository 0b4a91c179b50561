"""These security tests cover forged, malformed and failing requests."""
