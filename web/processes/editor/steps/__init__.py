"""The list editor: the steps of a draft as pages and forms."""
