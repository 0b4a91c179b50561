"""Pages of personal invitations and attendance."""
