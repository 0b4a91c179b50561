"""The pages for signing in with a password or OpenID Connect, and for setting a new or forgotten password."""
