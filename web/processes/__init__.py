"""The task inbox, and the pages on which administrators edit, deploy, migrate and repair processes."""
