"""These tests cover registering the plan in force, through the Flask test client."""
