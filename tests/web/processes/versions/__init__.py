"""These tests cover approving, deploying and migrating process versions, through the Flask test client."""
