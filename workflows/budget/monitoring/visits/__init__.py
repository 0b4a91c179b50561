"""Site visits with photographs, and the checks one and three years after completion."""
