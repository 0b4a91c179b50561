"""Signals, which are early warnings and opportunities: their rules, decisions and outcomes."""
