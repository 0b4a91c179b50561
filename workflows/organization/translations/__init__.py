"""English translations of names that are stored in Thai: steps, form fields, places and holidays."""
