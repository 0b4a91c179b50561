"""The pages on which provinces offer projects to their cluster and the cluster answers."""
