"""Checks who may decide on or sign an edition, and records the evidence."""
