"""The official forms of a plan as PDF, Word and Excel, printed from its content."""
