"""These integration tests cover plans and planning cycles."""
