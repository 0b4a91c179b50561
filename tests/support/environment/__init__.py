"""These helpers find, isolate or set up the programs and files that tests need."""
