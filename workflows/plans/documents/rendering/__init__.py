"""These modules hold the templates and fonts, and render documents as PDF, Word and Excel files."""
