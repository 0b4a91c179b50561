"""The parts of the holiday reader. Its entry point is `workflows.calendar.imports`."""
