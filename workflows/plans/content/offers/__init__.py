"""Projects that provinces offer to their cluster while they draft their plans, and the cluster's answers."""
