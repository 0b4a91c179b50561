"""The pages that register a running year and import its progress sheets."""
