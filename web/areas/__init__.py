"""The declarations of what each area contributes to the web application."""
