"""The pages on which users manage their own password, two-factor authentication, linked identities and sessions."""
