"""This area reads uploaded lists and keeps each import from its preview until it is applied or undone."""
