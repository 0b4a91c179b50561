"""Notes that correct records which are never changed, such as signatures, sent letters and paper records."""
