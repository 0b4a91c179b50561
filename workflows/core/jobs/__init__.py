"""Slow work that runs outside requests and transactions. See docs/development/background-jobs.md."""
