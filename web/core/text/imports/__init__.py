"""The labels, questions and error messages for reading and importing files."""
