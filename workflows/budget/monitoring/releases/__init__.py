"""The dated snapshots of progress and money that a unit releases to the public."""
