"""Reads the weekly spending report of the Comptroller General's Department."""
