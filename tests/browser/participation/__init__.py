"""These tests cover consultations, surveys, committees and partnerships, in a real browser."""
