"""The names of people and offices: their titles, abbreviations, short forms and order."""
