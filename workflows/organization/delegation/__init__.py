"""These modules handle absences, and pass on orders and tasks when somebody's appointment changes."""
