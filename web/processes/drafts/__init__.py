"""The pages on which drafts of processes are created, commented on, proposed and approved."""
