"""Lays out the blocks of chapters for the PDF and the Word file of the plan book."""
