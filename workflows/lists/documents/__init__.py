"""Reads the text of a document of Word as offices have it: headings, paragraphs, lists and tables."""
