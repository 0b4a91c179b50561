"""This area holds units, offices, people and positions, and decides what each person may do."""
