"""These tests cover the inputs that provinces give to a cluster plan, through the Flask test client."""
