"""The automatic checks of a plan's content, and the findings that they produce."""
