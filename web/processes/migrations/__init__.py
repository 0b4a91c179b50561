"""Running plans go over to another version, and back."""
