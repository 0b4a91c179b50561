"""The code that all pages share: permissions, HTTP handling, forms, error pages, settings and text formatting."""
