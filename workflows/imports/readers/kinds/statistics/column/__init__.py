"""Proposes the meaning of each column of a statistical table from its heading and its cells.

A meaning is called a field. A column holds either values or labels that describe its row: the measure (what is
counted), a dimension (a category such as sex), the unit, the area or the period. `ROW_NUMBER` is the field for row
numbers, and `OTHER` is for recognized headings that are not imported.

A `SheetColumn` has its position in `at` and its stacked header cells in `levels`. Its `field` comes from the heading
alone, unless `is_chosen` says that the field was chosen explicitly.

Start with `meanings`, which calls the other modules in turn.
"""
