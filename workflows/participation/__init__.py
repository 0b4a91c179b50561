"""This area covers opinions, stakeholders, invitations, surveys, committees and partnerships."""
