"""These scenarios cover plans on their way from the draft to the announcement."""
