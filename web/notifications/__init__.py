"""The notification pages, the wording of messages, and their delivery by email, LINE, webhook and web push."""
