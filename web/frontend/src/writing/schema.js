// What a chapter may hold, as workflows/content/values.py has it, and its way to JSON and back.
import { Schema } from "prosemirror-model";

const WORDS_LIST = /mso-list:\s*l\d/;
const styleOf = (element) => element.getAttribute("data-look") ?? ""; // paste.js has moved it there
const block = (kind, tag, ...parseDOM) => ({
  content: "text*",
  group: "block",
  attrs: { id: { default: null } },
  parseDOM: [{ tag: `${tag}.is-${kind}`, priority: 70 }, ...parseDOM],
  toDOM: () => [tag, { class: `is-${kind}` }, 0],
});
const styled = (look) => ({ tag: "span", getAttrs: (element) => look.test(styleOf(element)) && null, consuming: false });

export const schema = new Schema({
  nodes: {
    doc: { content: "block+" },
    paragraph: block("paragraph", "p", { tag: "p" }),
    heading: { ...block("heading", "h2", { tag: "h1, h2, h3, h4, h5, h6" }), defining: true },
    bullet: { ...block("bullet", "p", { tag: "li" }), defining: true },
    numbered: { ...block("numbered", "p", { tag: "ol > li", priority: 60 }), defining: true },
    text: {},
  },
  marks: {
    bold: {
      parseDOM: [{ tag: "strong, b", getAttrs: (element) => !/font-weight:\s*normal/.test(styleOf(element)) && null }, styled(/(^|[;\s])font-weight:\s*(bold|[6-9]00)/)],
      toDOM: () => ["strong", 0],
    },
    italic: { parseDOM: [{ tag: "em, i" }, styled(/(^|[;\s])font-style:\s*italic/)], toDOM: () => ["em", 0] },
  },
});

export const isWordsListItem = (element) => WORDS_LIST.test(styleOf(element));
export const newId = () => Array.from(crypto.getRandomValues(new Uint8Array(6)), (byte) => byte.toString(16).padStart(2, "0")).join("");

export function toDocument(json) {
  const text = (run) => schema.text(run.text, Object.values(schema.marks).filter(({ name }) => run[name]).map((mark) => mark.create()));
  const blocks = JSON.parse(json).map(({ id, kind = "paragraph", runs = [] }) => schema.node(kind, { id }, runs.filter((run) => run.text).map(text)));
  return schema.node("doc", null, blocks.length > 0 ? blocks : [schema.node("paragraph", { id: newId() })]);
}

export function toJson(doc) {
  if (doc.childCount === 1 && doc.textContent === "" && doc.firstChild.type === schema.nodes.paragraph) return "[]";
  const run = ({ text, marks }) => ({ text, ...Object.fromEntries(marks.map(({ type }) => [type.name, true])) });
  return JSON.stringify(doc.children.map((node) => ({ id: node.attrs.id, kind: node.type.name, runs: node.children.map(run) })));
}
