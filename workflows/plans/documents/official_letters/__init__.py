"""These modules collect the facts of official letters and print them on a unit's letterhead."""
