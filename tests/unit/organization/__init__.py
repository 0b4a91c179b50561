"""These unit tests cover roles, people and staff lists."""
