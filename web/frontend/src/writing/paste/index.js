// Handles paste and drop: image files, content of this editor, and HTML from other programs.
import { Fragment, Slice } from "prosemirror-model";
import { Plugin, Selection } from "prosemirror-state";
import { isInTable } from "prosemirror-tables";
import { fitsInCell, insertBlocks, isLandscapeAt } from "../commands.js";
import { toNode } from "../json.js";
import { nodes } from "../schema.js";
import { pasteCells } from "../tables.js";
import { cleanText } from "./characters.js";
import { HtmlReader } from "./reader.js";

const isFromThisEditor = (html) => /<[^<>]* data-pm-slice=/.test(html) && /<[^<>]* data-chapter-node=/.test(html);
const mapSlice = ({ content, openStart, openEnd }, change) => new Slice(Fragment.from(content.content.map(change)), openStart, openEnd);

// A paragraph at either end joins the text at the cursor. On an empty line it keeps its own alignment.
function sliceOf(blocks, { $from }) {
  const content = Fragment.from(blocks.map((block) => toNode(block)));
  const joins = (node) => Number($from.parent.childCount > 0 ? node?.type === nodes.paragraph || (blocks.length === 1 && node.isTextblock) : blocks.length === 1 && node.hasMarkup(nodes.paragraph));
  // The cursor ends below a pasted table or image, where the next paste cannot replace it.
  if (content.lastChild?.isTextblock === false && $from.depth < 2) return new Slice(content.addToEnd(nodes.paragraph.create()), joins(content.firstChild), 1);
  return new Slice(content, joins(content.firstChild), joins(content.lastChild));
}

export function pasting(editor) {
  let transfer = null;
  let blocks = null;

  function start(data) {
    [transfer, blocks] = [data, null];
    return false;
  }

  // Word and Excel add a picture of the selection to their HTML, so files count only when there is no HTML.
  const hasOnlyFiles = () => transfer?.files.length > 0 && !transfer.getData("text/html");

  function insertSpecially(view, slice) {
    const { content } = slice.content;
    const isCells = content.every(({ type }) => type.spec.tableRole) && (content.length === 1 || content[0]?.type !== nodes.table);
    if (hasOnlyFiles()) editor.uploads.insert(transfer.files);
    else if (isInTable(view.state) && !isCells && content.some((node) => node.isBlock && !fitsInCell(node))) insertBlocks(view, content);
    else return blocks?.length === 0;
    return true;
  }

  return new Plugin({
    props: {
      handleDOMEvents: { paste: (_view, event) => start(event.clipboardData), drop: (_view, event) => start(event.dataTransfer) },
      transformPastedText: (text) => cleanText(text),
      transformPastedHTML(html, { state }) {
        if (isFromThisEditor(html)) return html;
        const reader = new HtmlReader(html, transfer, editor.uploads, isLandscapeAt(state.selection.$from));
        blocks = reader.read();
        editor.report.add(reader.losses);
        return "";
      },
      transformPasted(parsed, { state, dragging }) {
        // The original keeps its id, and with it its comments. A block that was cut keeps its id too.
        const usedIds = new Set(dragging?.move ? [] : state.doc.children.map(({ attrs }) => attrs.id));
        const slice = blocks ? sliceOf(blocks, state.selection) : parsed;
        const intoCell = !dragging && isInTable(state) && slice.content.content.every((node) => node.isTextblock || fitsInCell(node));
        return mapSlice(slice, (node) => {
          if (intoCell && node.type === nodes.heading) return nodes.paragraph.create({ align: node.attrs.align }, node.content);
          return usedIds.has(node.attrs.id) ? node.type.create({ ...node.attrs, id: null }, node.content) : node;
        });
      },
      handlePaste: (view, _event, slice) => insertSpecially(view, slice) || pasteCells(view, slice),
      handleDrop(view, event, slice, moved) {
        const target = view.posAtCoords({ left: event.clientX, top: event.clientY });
        if (moved || !target) return false;
        view.dispatch(view.state.tr.setSelection(Selection.near(view.state.doc.resolve(target.pos))));
        return insertSpecially(view, slice);
      },
    },
  });
}
