"""Random negotiations: `whose_money` varies the funders, and `histories` varies the amounts, files and restores."""
