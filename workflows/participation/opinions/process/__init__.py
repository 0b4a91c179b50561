"""These modules run the consultation process and check that every opinion is answered before a plan continues."""
