"""The process by which an office writes a part of a plan."""
