"""These modules hold a plan's content, such as its chapters, projects and indicators."""
