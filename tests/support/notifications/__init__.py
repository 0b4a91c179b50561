"""These helpers set up an office that sends notifications."""
