"""The processes by which an office writes a part of a plan, or answers opinions on it."""
