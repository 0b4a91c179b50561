"""The page on which an owner releases a measure as open data, or withdraws it."""
