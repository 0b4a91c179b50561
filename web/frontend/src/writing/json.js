// Converts between the editor's document and the stored JSON of a chapter.
import { TableMap } from "prosemirror-tables";
import { isBlank, marks, newId, nodes, schema } from "./schema.js";

// Nodes are immutable, so their JSON is cached. A block that nobody edits is sent back exactly as it was loaded.
const cache = new WeakMap();

function toInline(run) {
  const formats = Object.values(marks).filter(({ name }) => run[name]).map((type) => type.create({ href: run.link }));
  if (run.footnote) return [nodes.footnote.create({ text: run.footnote }, null, formats)];
  return (run.text ?? "").split(/(\n)/).filter(Boolean).map((text) => (text === "\n" ? nodes.line_break.create(null, null, formats) : schema.text(text, formats)));
}

function toTable({ table, ...attrs }, convert) {
  const toCell = ({ blocks = [], ...spans }) => nodes.cell.create(spans, blocks.length > 0 ? blocks.map((block) => convert(block)) : nodes.paragraph.create());
  const rows = table.rows.map(({ id, cells = [] }, index) => nodes.row.create({ id, header: index < table.header_rows }, cells.map(toCell)));
  return nodes.table.create({ ...attrs, columns: table.columns.map(({ id, width = 0 }) => ({ id, width })) }, rows);
}

export function toNode(block, convert = toNode) {
  const type = nodes[block.kind ?? "paragraph"];
  return type === nodes.table ? toTable(block, convert) : type.create(block, type.isTextblock ? block.runs?.flatMap(toInline) : null);
}

function load(block) {
  const node = toNode(block, load);
  cache.set(node, JSON.stringify(block));
  return node;
}

export function toDocument(json) {
  const blocks = JSON.parse(json).map(load);
  return nodes.doc.create(null, blocks.length > 0 ? blocks : nodes.paragraph.create({ id: newId() }));
}

function runsOf(node) {
  const runs = [];
  node.forEach((child, _offset, index) => {
    const formats = Object.fromEntries(child.marks.map(({ type, attrs }) => [type.name, attrs.href ?? true]));
    const text = child.text ?? "\n";
    if (child.type === nodes.footnote) runs.push({ footnote: child.attrs.text });
    else if (runs.at(-1)?.text && node.child(index - 1).hasMarkup(node.child(index - 1).type, null, child.marks)) runs.at(-1).text += text;
    else runs.push({ text, ...formats });
  });
  return runs;
}

/** Return the column ids of the cells of each row. */
export function columnIds(table) {
  const { map, width } = TableMap.get(table);
  const rows = [];
  table.forEach((row, start, index) => {
    const ids = [];
    row.forEach((_cell, offset) => ids.push(table.attrs.columns[map.indexOf(start + 1 + offset, index * width) % width]?.id));
    rows.push(ids);
  });
  return rows;
}

const changedAttrs = ({ attrs, type }) => Object.fromEntries(Object.entries(attrs).filter(([key, value]) => value !== type.spec.attrs[key].default));
const withField = (object, name, json) => `${JSON.stringify(object).slice(0, -1)},"${name}":${json}}`;

function tableJson(table) {
  const [ids, { columns, ...attrs }] = [columnIds(table), changedAttrs(table)];
  const span = (name, count) => (count > 1 ? `"${name}":${count},` : "");
  const cellJson = (cell, id) => `{"column":"${id}",${span("rowspan", cell.attrs.rowspan)}${span("colspan", cell.attrs.colspan)}"blocks":${toJson(cell)}}`;
  const rows = table.children.map((row, rowIndex) => `{"id":"${row.attrs.id}","cells":[${row.children.map((cell, index) => cellJson(cell, ids[rowIndex][index]))}]}`);
  const grid = { header_rows: table.children.filter((row) => row.attrs.header).length, columns };
  return withField({ ...attrs, kind: "table" }, "table", withField(grid, "rows", `[${rows}]`));
}

export const toBlock = (node) => ({ ...changedAttrs(node), kind: node.type.name, ...(node.isTextblock && { runs: runsOf(node) }) });

const cached = (write) => (node) => cache.get(node) ?? cache.set(node, write(node)).get(node);
const blockJson = cached((node) => (node.type === nodes.table ? tableJson(node) : JSON.stringify(toBlock(node))));

/** Return the blocks of a document or cell. An image is left out until its upload has finished. */
export const toJson = cached((parent) => (isBlank(parent) ? "[]" : `[${parent.children.filter(({ attrs }) => !attrs.pending).map(blockJson)}]`));

/** Return all the text of stored blocks, with tabs between cells. */
export function plainText(blocks = [], separator = "\n") {
  const lines = ({ caption, runs = [], table, source }) => [
    caption,
    runs.map(({ text, footnote }) => (footnote ? ` [${footnote}]` : text)).join(""),
    ...(table?.rows ?? []).map(({ cells = [] }) => cells.map((cell) => plainText(cell.blocks, " ")).join("\t")),
    source,
  ];
  return blocks.flatMap(lines).filter(Boolean).join(separator);
}
