"""The ranked list of an action plan, and the submitted projects of a whole cycle."""
