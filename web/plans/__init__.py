"""The pages for planning cycles and for writing, checking and reading plans and their projects."""
