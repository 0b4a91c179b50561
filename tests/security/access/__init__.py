"""These security tests cover permissions and the isolation of provinces."""
