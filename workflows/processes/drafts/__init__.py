"""The review of a process draft: who has it open, comments on its steps, and who may approve it."""
