"""Reads a statistical table as a whole: its repeated headers, and its area and period, whose clues may disagree."""
