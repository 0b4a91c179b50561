"""Commands that record what happened on paper: external decisions, replies, wet signatures and earlier work."""
