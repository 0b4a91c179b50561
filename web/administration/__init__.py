"""Audit, privacy, backups, operations, service accounts, the access table and the first steps of an installation."""
