"""Password hashes, two-factor authentication, one-time links, sessions and the lockout after failed attempts."""
