"""These modules find and read the holiday tables of a spreadsheet."""
