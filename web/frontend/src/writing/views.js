// Draws tables, images, live blocks and section breaks. Sizes are set through the CSSOM, which the CSP allows.
import { TableMap } from "prosemirror-tables";
import { editBlock } from "./dialogs.js";
import { make } from "./dom.js";
import { toBlock } from "./json.js";
import { showLive } from "./live.js";
import { imagesUrl } from "./schema.js";
import { widthsOf, withWidths } from "./tables.js";

const GRIP = 5;
const MIN_COLUMN = 28;

/** A block with a caption and a source. A click on either opens the block's dialog. */
class CaptionedView {
  constructor(editor, getPos) {
    const line = (tag, className) => make(tag, { className, type: "button", contentEditable: "false", onclick: () => editBlock(editor, getPos()) });
    Object.assign(this, { editor, getPos, caption: line("button", "editor-caption"), source: line("div", "editor-source"), body: make("div") });
    this.dom = make("div", { className: "editor-block" }, this.caption, this.body, this.source);
  }

  update(node) {
    const old = this.node;
    if (old && old.type !== node.type) return false;
    this.node = node;
    if (old?.sameMarkup(node)) return true;
    const [{ words }, { caption, source, columns, live }] = [this.editor, node.attrs];
    const kind = columns || (live && (live.view ?? "table") === "table") ? "table" : "figure";
    Object.assign(this.caption.dataset, { kind, word: words[kind], hint: words.addCaption });
    this.caption.textContent = caption.trim();
    this.caption.title = words.titles.caption;
    this.source.textContent = source && `${words.source}: ${source}`;
    (kind === "table" ? this.body : this.source).before(this.caption);
    this.draw(node.attrs);
    return true;
  }

  stopEvent({ target }) {
    return target === this.source || Boolean(target.closest?.("button, summary"));
  }

  ignoreMutation({ target, type }) {
    return type !== "selection" && !this.contentDOM?.contains(target);
  }
}

class ImageView extends CaptionedView {
  draw({ image, pending }) {
    if (pending) return this.body.replaceChildren(make("p", { className: "editor-pending" }, this.editor.words.uploading));
    const picture = make("img", { src: `${imagesUrl()}/${image.sha256}`, alt: image.alt ?? "", width: image.pixel_width, height: image.pixel_height, className: "editor-image" });
    picture.style.width = `${image.width ?? 100}%`;
    this.body.replaceChildren(picture);
  }
}

class LiveView extends CaptionedView {
  async draw() {
    const [{ editor }, preview] = [this, make("div", {}, make("p", { className: "editor-pending" }, this.editor.words.loadingLive))];
    this.body.className = "editor-live";
    this.body.replaceChildren(preview, make("button", { type: "button", className: "btn btn-sm btn-quiet", onclick: () => editor.changeLive(this.getPos()) }, editor.words.changeLive));
    this.source.hidden = true; // the preview includes it
    this.caption.textContent ||= "…";
    const resolved = await showLive(editor.place, preview, toBlock(this.node));
    if (preview.parentNode && resolved?.caption) this.caption.textContent = resolved.caption;
  }
}

class TableView extends CaptionedView {
  contentDOM = make("tbody");
  group = make("colgroup");
  table = make("table", {}, this.group, this.contentDOM);

  constructor(...args) {
    super(...args);
    this.dom.classList.add("editor-table");
    this.body.append(this.table);
    this.table.addEventListener("mousemove", (event) => event.buttons || this.table.classList.toggle("can-resize", this.borderAt(event) > 0));
    this.table.addEventListener("mousedown", (event) => this.resize(event));
  }

  draw({ columns }) {
    const widths = widthsOf(columns);
    const total = widths.reduce((sum, width) => sum + width, 0);
    this.group.replaceChildren(...widths.map(() => make("col")));
    widths.forEach((width, index) => (this.group.children[index].style.width = `${(100 * width) / total}%`));
    this.table.style.minWidth = `${6.8 * widths.length}em`;
  }

  /** Return the index of the column to the right of the inner border under the mouse, or 0. */
  borderAt({ target, clientX }) {
    const cell = target.closest("td");
    const side = cell && ["left", "right"].find((edge) => Math.abs(cell.getBoundingClientRect()[edge] - clientX) < GRIP);
    if (!side) return 0;
    const map = TableMap.get(this.node);
    return map.findCell(this.editor.view.posAtDOM(cell, 0) - this.getPos() - 2)[side] % map.width;
  }

  resize(start) {
    const border = start.button === 0 && this.borderAt(start);
    if (!border) return;
    start.preventDefault();
    const [{ view }, { columns }, drag] = [this.editor, this.node.attrs, new AbortController()];
    const pixels = [...this.group.children].map((column) => (parseFloat(column.style.width) * this.table.offsetWidth) / 100);
    const columnsAt = ({ clientX }) => {
      const shift = Math.max(Math.min(clientX - start.clientX, pixels[border] - MIN_COLUMN), MIN_COLUMN - pixels[border - 1]);
      return withWidths(columns, pixels.with(border - 1, pixels[border - 1] + shift).with(border, pixels[border] - shift));
    };
    window.addEventListener("mousemove", (event) => this.draw({ columns: columnsAt(event) }), { signal: drag.signal });
    window.addEventListener("mouseup", (event) => {
      drag.abort();
      const isCurrent = this.dom.isConnected && this.node.attrs.columns === columns;
      if (isCurrent && event.clientX !== start.clientX) view.dispatch(view.state.tr.setNodeAttribute(this.getPos(), "columns", columnsAt(event)));
      else this.draw(this.node.attrs);
    }, { signal: drag.signal });
  }
}

export function nodeViews(editor) {
  const viewFactory = (View) => (node, _view, getPos) => {
    const nodeView = new View(editor, getPos);
    nodeView.update(node);
    return nodeView;
  };
  return {
    table: viewFactory(TableView),
    image: viewFactory(ImageView),
    live: viewFactory(LiveView),
    section_break: ({ attrs }) => ({ dom: make("div", { className: "editor-break" }, editor.words[attrs.landscape ? "landscape" : "portrait"]) }),
  };
}
