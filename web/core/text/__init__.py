"""Formatting and labels that all areas share. This package has no routes and makes no queries."""
