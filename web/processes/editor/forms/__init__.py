"""The editor for the forms of a draft."""
