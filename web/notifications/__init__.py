"""The list of notifications, their delivery, and the pages on which people choose how to receive them."""
