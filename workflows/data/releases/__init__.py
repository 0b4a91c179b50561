"""Open data: the copies of measures that their owners have released to the public."""
