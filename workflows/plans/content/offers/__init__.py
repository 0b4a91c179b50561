"""Projects that provinces offer to their cluster while they still write, and what the cluster makes of each."""
