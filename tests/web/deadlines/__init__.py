"""These tests cover due dates, escalation, holidays and process analytics, through the Flask test client."""
