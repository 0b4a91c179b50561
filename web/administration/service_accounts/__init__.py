"""The pages on which administrators create and revoke service accounts."""
