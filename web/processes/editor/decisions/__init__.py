"""The editor for the decision tables of a draft."""
