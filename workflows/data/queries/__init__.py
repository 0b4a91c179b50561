"""Reads the data catalogue for pages and documents. Callers check that the reader may see the catalogue."""
