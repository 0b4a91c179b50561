"""Fix all findings that share a cause in one transaction."""
