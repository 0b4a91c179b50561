"""Rules and data of personal invitations and attendance."""
