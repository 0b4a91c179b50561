"""These security tests cover the source code and its dependencies."""
