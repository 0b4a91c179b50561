"""These helpers support the tests of calendars, charts, task forms and queries."""
