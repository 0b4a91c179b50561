"""The page that takes an entry back, and the types with which areas declare their kinds of entry."""
