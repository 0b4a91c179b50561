"""Invites people to set up their accounts, by email or with a printed slip."""
