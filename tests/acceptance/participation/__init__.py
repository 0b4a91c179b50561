"""These scenarios cover public consultations."""
