"""The search index that all areas share."""
