"""The planning data that service accounts read, and the drafts that they submit."""
