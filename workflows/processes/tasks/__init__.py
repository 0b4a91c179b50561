"""The rules for user tasks of any process: who has them, their drafts, their answers and their approvals."""
