"""These tests cover collecting and answering opinions, through the Flask test client."""
