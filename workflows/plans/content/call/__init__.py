"""The call for projects of a provincial development plan: invitations, drafts, and sending them as proposals."""
