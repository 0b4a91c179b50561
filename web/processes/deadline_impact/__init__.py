"""Shows what a draft does to the statutory deadlines. `workflows.scheduling` calculates the dates."""
