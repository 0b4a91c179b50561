"""These modules read budget files, progress sheets and spending reports."""
