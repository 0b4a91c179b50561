"""What stands above all plans: dated trees of codes, such as regional targets and the national master plans."""
