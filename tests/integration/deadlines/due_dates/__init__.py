"""These integration tests cover due dates and escalation."""
