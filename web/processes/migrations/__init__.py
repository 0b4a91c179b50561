"""The pages that migrate running plans to another process version and undo a migration."""
