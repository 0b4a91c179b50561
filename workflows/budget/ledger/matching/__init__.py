"""Pairs the lines of two statements, and suggests the activities that a line pays for."""
