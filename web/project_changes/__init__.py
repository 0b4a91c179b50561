"""The pages that request and show project changes."""
