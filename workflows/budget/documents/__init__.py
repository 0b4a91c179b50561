"""These modules generate the documents of annual action plans and budget years."""
