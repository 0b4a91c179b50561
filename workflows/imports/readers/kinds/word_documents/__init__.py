"""These modules read the headings, paragraphs, lists and tables of a Word document."""
