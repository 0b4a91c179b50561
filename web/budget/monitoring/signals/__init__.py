"""The pages of early warnings and opportunities."""
