"""These unit tests cover plan content, documents and their readers."""
