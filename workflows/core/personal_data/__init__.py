"""The one detector of personal data in text, and the profiles that say what each audience may not read."""
