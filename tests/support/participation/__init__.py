"""These helpers build consultations, surveys, committees and partnerships."""
