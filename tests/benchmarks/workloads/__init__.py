"""Builds the installations, people, plans and diagrams that are measured."""
