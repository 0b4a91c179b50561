"""Reads BPMN 2.0 files safely into the plain model that validation checks and the interpreter runs."""
