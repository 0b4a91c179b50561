"""Reads cells as a person sees them, whatever the file format and the kind of list.

`preparation.prepare_cells` applies the user's choices before each pass. A reader must itself call
`values.scales.in_unit` for each figure and `Dittos.resolve` for each cell, unless it uses `read_money` and
`figures.RowReader`, which do so.

A plan's exported workbook keeps struck-out and invisible text, because an empty cell could erase a stored value. A
survey skips only a reply whose row is mostly struck out. Ditto marks are not resolved in screening files or in
Saanphaen's own exports.
"""
