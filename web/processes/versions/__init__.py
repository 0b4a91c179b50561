"""The pages that show, compare, upload and restore deployed versions of a process."""
