"""These tests cover stuck instances, repairs and skipped steps, through the Flask test client."""
