"""Hash chains, signed anchors and keys that make the audit log verifiable. Their commands are in `services`."""
