"""The commands that read, import and export files, such as plans, staff lists, holidays and statistics."""
