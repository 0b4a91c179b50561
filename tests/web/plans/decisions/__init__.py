"""These tests cover the review, decision and signature steps of a plan, through the Flask test client."""
