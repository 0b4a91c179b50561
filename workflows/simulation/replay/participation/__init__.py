"""Invented participation for the demo and the lifecycle replay."""
