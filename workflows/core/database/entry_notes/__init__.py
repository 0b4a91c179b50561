"""The notes that say who withdrew or corrected an entry, when and why."""
