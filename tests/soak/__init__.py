"""The full reliability tests R1–R18, run by `make soak`. Their short versions are in tests/reliability."""
