"""The replacement of the secret key and the factor key."""
