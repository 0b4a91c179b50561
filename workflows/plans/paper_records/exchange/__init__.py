"""Sealed PDF files that carry offers, answers and editions between installations. See docs/plans/exchange.md."""
