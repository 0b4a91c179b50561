"""Shows what a draft does to the statutory deadlines. `workflows.deadlines.impact` calculates the dates."""
