"""These helpers support the tests of escalation, analytics and time zones."""
