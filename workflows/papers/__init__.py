"""The official forms, the book and the letters of a plan as files, printed from its content and its records."""
