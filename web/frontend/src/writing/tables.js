// Table commands. The table node holds the ids and widths of its columns, so column commands update that list too.
import { Selection } from "prosemirror-state";
import { addColumn, addRow, CellSelection, deleteColumn, isInTable, selectedRect, selectionCell } from "prosemirror-tables";
import { newColumn } from "./ids.js";
import { toNode } from "./json.js";
import { newId } from "./schema.js";

export const MAX_COLUMNS = 63;
export const isWithinLimits = (rows, columns) => rows <= 2000 && columns <= MAX_COLUMNS && rows * columns <= 20_000;

const tableCommand = (change, applies = () => true) => (state, dispatch) => {
  if (!isInTable(state) || !applies(selectedRect(state))) return false;
  dispatch?.(change(state.tr, selectedRect(state), state));
  return true;
};
const setColumns = (tr, { tableStart }, columns) => tr.setNodeAttribute(tableStart - 1, "columns", columns);

function spliceColumns(tr, rect, ...change) {
  const columns = [...rect.table.attrs.columns];
  columns.splice(...change);
  return setColumns(tr, rect, columns);
}

const canAddRow = ({ map }) => isWithinLimits(map.height + 1, map.width);
export const insertRow = (side) => tableCommand((tr, rect) => addRow(tr, rect, rect[side]), canAddRow);
export const insertColumn = (side) =>
  tableCommand((tr, rect) => spliceColumns(addColumn(tr, rect, rect[side]), rect, rect[side], 0, newColumn(rect.table.attrs.columns)), ({ map }) => isWithinLimits(map.height, map.width + 1));

export const removeColumns = (state, dispatch) =>
  deleteColumn(state, dispatch && ((tr) => {
    const rect = selectedRect(state);
    dispatch(spliceColumns(tr, rect, rect.left, rect.right - rect.left));
  }));

/** Make the rows down to the cursor header rows, or end the header above the cursor. */
export const toggleHeader = tableCommand((tr, { table, tableStart, top, bottom }) => {
  let count = table.child(top).attrs.header ? top : bottom;
  table.forEach((row, offset, index) => {
    if (index < count && count > top) count = Math.max(count, ...row.children.map(({ attrs }) => index + attrs.rowspan));
    if (row.attrs.header !== index < count) tr.setNodeAttribute(tableStart + offset, "header", index < count);
  });
  return tr;
});

/** Return relative widths in which an automatic column has the average width. */
export function widthsOf(columns) {
  const average = newColumn(columns.filter(({ width }) => width)).width || 100;
  return columns.map(({ width }) => width || average);
}

export function withWidths(columns, widths) {
  const scale = (100 * widths.length) / widths.reduce((sum, width) => sum + width);
  return columns.map(({ id }, index) => ({ id, width: Math.max(Math.round(widths[index] * scale), 10) }));
}

export const scaleColumns = (factor) =>
  tableCommand((tr, rect) => {
    const { columns } = rect.table.attrs;
    return setColumns(tr, rect, withWidths(columns, widthsOf(columns).map((width, index) => (index >= rect.left && index < rect.right ? width * factor : width))));
  });
export const evenColumns = tableCommand((tr, rect) => setColumns(tr, rect, rect.table.attrs.columns.map(({ id }) => ({ id, width: 100 }))));

const cellAt = (tr, { map, tableStart }, row, column) => tr.doc.resolve(tableStart + map.map[row * map.width + column]);
export const selectColumn = tableCommand((tr, rect) => tr.setSelection(CellSelection.colSelection(cellAt(tr, rect, rect.top, rect.left))));

/** Add the next cell to the selection, for touch screens, where dragging scrolls. */
export const extendSelection = (down, right) =>
  tableCommand(
    (tr, rect) => tr.setSelection(new CellSelection(cellAt(tr, rect, rect.top, rect.left), cellAt(tr, rect, rect.bottom - 1 + down, rect.right - 1 + right))),
    (rect) => rect.bottom + down <= rect.map.height && rect.right + right <= rect.map.width,
  );

/** Put the cursor at the end of the next or previous cell. Its text is not selected, so typing never replaces it. */
export const goToCell = (step) => (state, dispatch) => {
  const { map, table, tableStart } = selectedRect(state);
  const cells = [...new Set(map.map)];
  const cell = cells[cells.indexOf(selectionCell(state).pos - tableStart) + step];
  if (cell === undefined) return false;
  dispatch(state.tr.setSelection(Selection.near(state.doc.resolve(tableStart + cell + table.nodeAt(cell).nodeSize - 1), -1)).scrollIntoView());
  return true;
};

const appendRow = tableCommand((tr, rect) => addRow(tr, rect, rect.map.height), canAddRow);
export const nextCell = (state, dispatch, view) => goToCell(1)(state, dispatch) || (appendRow(state, dispatch) && goToCell(1)(view.state, dispatch));

function tableOf(cells, header_rows, attrs) {
  const rows = cells.map((row) => ({ id: newId(), cells: row.map((blocks) => ({ blocks })) }));
  return toNode({ ...attrs, kind: "table", table: { header_rows, columns: cells[0].map(() => ({ id: newId() })), rows } });
}

export const emptyTable = ({ rows, columns, ...attrs }) => tableOf(Array(rows).fill(Array(columns).fill([])), rows > 1 ? 1 : 0, attrs);

export function swotTable({ swot, strengths, weaknesses, opportunities, threats }) {
  const cell = (text) => [{ align: "center", runs: [{ text, bold: true }] }, { kind: "numbered" }];
  return tableOf([[strengths, weaknesses].map(cell), [opportunities, threats].map(cell)], 0, { caption: swot });
}
