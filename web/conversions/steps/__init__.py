"""The conversions, which run in the order of the numbers in their file names. A number is never reused."""
