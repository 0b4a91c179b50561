"""Creates, verifies and restores backups of the database and the uploaded files."""
