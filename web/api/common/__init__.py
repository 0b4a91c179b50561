"""Authentication, error responses and limits, which all parts of the API share."""
