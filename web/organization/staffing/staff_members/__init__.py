"""The pages that find, add and edit a staff member, and appoint a successor."""
