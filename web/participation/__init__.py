"""The staff pages for opinions, stakeholders, invitations, surveys, committees and partnerships."""
