"""Checks that try the stored data instead of trusting it: the audit anchors, the secrets and the uploads."""
