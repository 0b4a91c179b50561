"""Versioned trees of codes that plans align with, such as regional targets and national master plans."""
