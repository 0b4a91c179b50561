"""Tests of the web application through the Flask test client."""
