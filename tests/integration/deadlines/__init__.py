"""These integration tests cover due dates, holidays and process analytics."""
