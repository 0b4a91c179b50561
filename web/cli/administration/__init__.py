"""The commands that maintain an installation: database, backups, accounts, audit and privacy."""
