"""Sends notifications by email, LINE, webhook and web push."""
