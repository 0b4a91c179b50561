"""What differs between two versions or drafts, in sentences: diagram, forms and tables."""
