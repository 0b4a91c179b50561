// The editor's schema. It mirrors workflows/core/richtext/blocks.py, and attributes have the names of the stored fields.
import { Schema } from "prosemirror-model";

export const MAX_LEVEL = 8;
export const newId = () => Array.from(crypto.getRandomValues(new Uint8Array(6)), (byte) => byte.toString(16).padStart(2, "0")).join("");
export const isSafeLink = (url) => /^(https?:\/\/|mailto:)[^\s/\\?#]\S*$/i.test(url) && url.length <= 4000;
export const imagesUrl = () => document.querySelector("[data-images-url]").dataset.imagesUrl;

const storedAttrs = (element) => JSON.parse(element.dataset.attrs);

/** A node whose attributes survive copying within the editor. HTML from other programs goes through paste/. */
function node(name, defaults, draw, spec, getAttrs = storedAttrs) {
  return {
    ...spec,
    attrs: Object.fromEntries(Object.entries(defaults).map(([key, value]) => [key, { default: value }])),
    parseDOM: [{ tag: `[data-chapter-node="${name}"]`, getAttrs, priority: 60 }],
    toDOM({ attrs }) {
      const [tag, domAttrs, ...content] = draw(attrs);
      return [tag, { ...domAttrs, "data-chapter-node": name, "data-attrs": JSON.stringify(attrs) }, ...content];
    },
  };
}

const TEXT = { id: null, level: 0, align: "left", number_format: "decimal", pattern: "", start: null, continues: false };
const CAPTIONED = { id: null, caption: "", source: "" };
const ATOM = { group: "block", atom: true, draggable: true };

function textBlock(kind) {
  const draw = ({ level, align }) => [kind === "heading" ? `h${Math.min(level + 2, 6)}` : "p", { class: `is-${kind} is-${align}`, "data-level": level }, 0];
  return node(kind, TEXT, draw, { content: "inline*", group: "block", defining: kind !== "paragraph" });
}

// A plan may only cite its own images, so one that was copied from another plan is uploaded again.
function imageAttrs(element) {
  const [attrs, url] = [storedAttrs(element), element.getAttribute("src")];
  return !url || url.startsWith(`${imagesUrl()}/`) ? attrs : { ...attrs, pending: url };
}

const mark = (tag, spec) => ({ ...spec, parseDOM: [{ tag }], toDOM: () => [tag, 0] });

export const schema = new Schema({
  nodes: {
    doc: { content: "block+" },
    ...Object.fromEntries(["paragraph", "heading", "bullet", "numbered"].map((kind) => [kind, textBlock(kind)])),
    table: node("table", { ...CAPTIONED, columns: [] }, () => ["table", {}, ["tbody", 0]], { content: "row+", group: "block", tableRole: "table", isolating: true }),
    row: node("row", { id: null, header: false }, ({ header }) => ["tr", { class: header ? "is-header" : null }, 0], { content: "cell*", tableRole: "row" }),
    cell: node("cell", { colspan: 1, rowspan: 1, colwidth: null }, ({ colspan, rowspan }) => ["td", { colspan, rowspan }, 0], { content: "(paragraph | bullet | numbered | image)+", tableRole: "cell", isolating: true }),
    image: node("image", { ...CAPTIONED, align: "left", image: null, pending: null }, ({ image, pending }) => ["img", { src: pending ? null : `${imagesUrl()}/${image.sha256}`, alt: image.alt }], ATOM, imageAttrs),
    live: node("live", { ...CAPTIONED, live: null }, ({ caption }) => ["div", {}, caption], ATOM),
    section_break: node("section_break", { id: null, landscape: false }, () => ["hr", {}], ATOM),
    text: { group: "inline" },
    line_break: { inline: true, group: "inline", selectable: false, leafText: () => "\n", parseDOM: [{ tag: "br" }], toDOM: () => ["br"] },
    footnote: node("footnote", { text: "" }, ({ text }) => ["span", { class: "editor-footnote", title: text, role: "img", "aria-label": text }], { inline: true, group: "inline", atom: true }),
  },
  marks: {
    link: {
      attrs: { href: {} },
      inclusive: false,
      parseDOM: [{ tag: "a[href]", getAttrs: (element) => isSafeLink(element.getAttribute("href")) && { href: element.getAttribute("href") } }],
      toDOM: ({ attrs }) => ["a", { href: attrs.href, title: attrs.href, rel: "noopener noreferrer" }, 0],
    },
    bold: mark("strong"),
    italic: mark("em"),
    underline: mark("u"),
    superscript: mark("sup", { excludes: "superscript subscript" }),
    subscript: mark("sub", { excludes: "superscript subscript" }),
  },
});

export const { nodes, marks } = schema;
export const isItem = ({ type }) => type === nodes.bullet || type === nodes.numbered;
export const isBlank = ({ childCount, firstChild }) => childCount === 1 && firstChild.type === nodes.paragraph && firstChild.childCount === 0;
