"""Titled reports, which are printed as PDF, Word or Excel from one description."""
