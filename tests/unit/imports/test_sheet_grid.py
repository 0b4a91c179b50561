"""A page of the sheet preview keeps the merged areas and the formatting of the file."""

from saanphaen.web.imports.sheet_grid import lay_out_grid, visible_columns
from saanphaen.workflows.imports.readers.sheets import CellRange, MarkedCell, MarkKind, Sheet, SheetRow


def test_a_merged_area_is_clipped_to_the_page_and_keeps_its_value():
    rows = [
        SheetRow(1, ["group", None, None, 1]),
        SheetRow(2, [None, None, None, 2571]),
        SheetRow(5, [None, None, None, 25000.5]),
    ]
    merged, marks = [CellRange(1, 0, 9, 2), CellRange(2, 2, 2, 3)], [MarkedCell(5, 3, MarkKind.STRUCK)]
    sheet = Sheet(name="S", rows=rows, merged=merged, hidden_columns={1}, marks=marks)

    grid = lay_out_grid(sheet, rows[1:], visible_columns(sheet), buddhist=True)

    assert [[(cell.text, cell.rowspan, cell.colspan, cell.mark) for cell in row] for row in grid] == [
        [("group", 2, 2, None), ("2571", 1, 1, None)],
        [("25,000.5", 1, 1, MarkKind.STRUCK)],
    ]
