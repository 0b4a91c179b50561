"""What all parts of the API share: authentication, error responses and limits."""
