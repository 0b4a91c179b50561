"""The headings and names of budget files, which several readers share."""
