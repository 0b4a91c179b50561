"""These tests cover due dates, deadline impact and process analytics, in a real browser."""
