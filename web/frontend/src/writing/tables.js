// Table commands. The table node holds the ids and widths of its columns, so column commands update that list too.
import { Fragment } from "prosemirror-model";
import { EditorState, Selection } from "prosemirror-state";
import { __clipCells, __insertCells, __pastedCells, addColumn, addRow, CellSelection, deleteColumn, isInTable, selectedRect, selectionCell, TableMap, tableNodeTypes } from "prosemirror-tables";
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

function tableAt(tr, tableStart) {
  const table = tr.doc.nodeAt(tableStart - 1);
  return { table, tableStart, map: TableMap.get(table) };
}

// Split each merged cell that reaches from above into `row`, between the columns `left` and `right`.
function splitAbove(tr, tableStart, row, left, right) {
  for (let column = left; column < right; column++) {
    const { table, map } = tableAt(tr, tableStart);
    if (row === 0 || row >= map.height || column >= map.width) return;
    const offset = map.map[row * map.width + column];
    const span = map.findCell(offset);
    if (span.top === row) continue;
    const { type, attrs } = table.nodeAt(offset);
    tr.insert(tableStart + map.positionAt(row, span.left, table), type.createAndFill({ ...attrs, rowspan: span.bottom - row }));
    tr.setNodeAttribute(tableStart + offset, "rowspan", row - span.top);
  }
}

/**
 * Paste cells into the table at the selection. prosemirror-tables 1.8.5 fails on cells that are merged over rows, both
 * in the pasted block and in the table, so it only makes room with empty cells.
 */
export function pasteCells({ state, dispatch }, slice) {
  let cells = isInTable(state) && __pastedCells(slice);
  if (!cells) return false;
  const rect = selectedRect(state);
  const { tableStart, top, left } = rect;
  // A block is repeated or cut to fit selected cells, unless that would cut through a merged cell.
  const hasMergedRows = cells.rows.some((row) => row.content.some(({ attrs }) => attrs.rowspan > 1));
  if (state.selection instanceof CellSelection && !hasMergedRows) cells = __clipCells(cells, rect.right - left, rect.bottom - top);
  const bottom = top + cells.height;
  const right = left + cells.width;
  const { tr } = state;
  splitAbove(tr, tableStart, top, left, right);
  splitAbove(tr, tableStart, bottom, left, right);
  const emptyRow = Fragment.from(Array(cells.width).fill(tableNodeTypes(state.schema).cell.createAndFill()));
  const emptyCells = { ...cells, rows: cells.rows.map(() => emptyRow) };
  __insertCells(EditorState.create({ doc: tr.doc }), ({ steps }) => steps.forEach((step) => tr.step(step)), tableStart, rect, emptyCells);
  const { table, map } = tableAt(tr, tableStart);
  for (let row = bottom - 1; row >= top; row--) {
    tr.replaceWith(tableStart + map.positionAt(row, left, table), tableStart + map.positionAt(row, right, table), cells.rows[row - top]);
  }
  const filled = tableAt(tr, tableStart);
  dispatch(tr.setSelection(new CellSelection(cellAt(tr, filled, top, left), cellAt(tr, filled, bottom - 1, right - 1))));
  return true;
}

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
