"""These integration tests cover the data catalogue and its CKAN client."""
