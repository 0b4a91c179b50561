"""What makes the history provable: hash chains, signed anchors, keys; their verbs stand in `services`."""
