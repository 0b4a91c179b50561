"""These modules generate the official forms, the plan book and the official letters of a plan."""
