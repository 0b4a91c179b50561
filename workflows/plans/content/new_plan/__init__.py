"""These modules fill a new plan with default chapters, previous results and content copied from other plans."""
