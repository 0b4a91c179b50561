"""These modules read spreadsheets and other lists, and are shared by the readers of all features."""
