"""The deadline day: every unit submits, signs and prints its plan while others read, and the nation then decides."""
