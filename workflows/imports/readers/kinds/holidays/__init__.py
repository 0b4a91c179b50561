"""Reads holidays from the tables of a spreadsheet, or from an iCalendar file."""
