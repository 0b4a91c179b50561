// Reads the clipboard HTML of Word, Excel, LibreOffice, Google Docs and web pages into chapter blocks.
import { percentOf } from "../images.js";
import { plainText } from "../json.js";
import { isSafeLink } from "../schema.js";
import { cleanText, decode, UNKNOWN } from "./characters.js";
import { htmlItem, htmlList, keepNumbers, rtfLabels, wordItem } from "./lists.js";
import { pictureFiles } from "./pictures.js";
import { alignOf, formatOf, parseHtml, widthOf } from "./styles.js";
import { attachCaptions, readTable } from "./tables.js";

const BLOCK = /^(p|div|h[1-6]|li|[oud]l|d[td]|t[dh]|blockquote|pre|center|section|article|aside|header|footer|figure|figcaption|caption|address|hr)$/;
const NOT_CONTENT = 'script, noscript, template, title, xml, [data-css*="note-list"], [data-css*="comment-list"], br.Apple-interchange-newline';
const NOTES = 'div[id^="ftn"], div[id^="edn"], div[id^="sdfootnote"], div[id^="sdendnote"]';
const NOTE_LINK = /#(?:_((?:ftn|edn)\d+)|(sd(?:foot|end)note\d+)sym)$/;
const BACK_LINK = /#(_(ftn|edn)ref\d+|sd(foot|end)note\d+anc)$/;

/** Return why an element is no part of the visible text, or false if it is. */
function whyInvisible(element, style) {
  return (
    ((element.matches("del, .msoDel") || "mso-table-deleted" in style) && "deleted") ||
    (element.matches(".msocomanchor, comment") && "comment") ||
    ((style.display === "none" || style["mso-hide"] === "all") && "hidden")
  );
}

/** Word keeps the content of text boxes in conditional comments. Put it after the paragraph that holds the box. */
function unpackTextBoxes(body, styleOf) {
  const isVisible = (element) => !element || (!whyInvisible(element, styleOf(element)) && isVisible(element.parentElement));
  const [comments, iterator] = [[], body.ownerDocument.createNodeIterator(body, NodeFilter.SHOW_COMMENT)];
  for (let comment; (comment = iterator.nextNode()); ) if (comment.data.startsWith("[if gte vml")) comments.unshift(comment);
  for (const comment of comments.filter(({ parentElement }) => isVisible(parentElement))) {
    const boxes = [...comment.data.matchAll(/<v:textbox(?:\s[^<>]*[^/<>])?>([^]*?)<\/v:textbox>/g)];
    const html = boxes.map(([, box]) => `<div>${box.replace(/<!\[if !mso\]>[^]*?<!\[endif\]>/g, "")}</div>`).join("");
    if (html) (comment.parentElement.closest("p, h1, h2, h3, h4, h5, h6") ?? comment).after(...parseHtml(html).body.childNodes);
  }
}

export class HtmlReader {
  losses = [];
  blocks = [];
  open = null; // the text block that is being filled
  near = ""; // the latest text outside tables
  cell = null; // the row and column that are being read

  constructor(html, transfer, uploads, landscape) {
    Object.assign(this, parseHtml(html), { uploads, landscape });
    this.files = pictureFiles(this.body, transfer);
    this.labels = rtfLabels(this.body, transfer?.getData("text/rtf"));
    this.doubtfulList = this.labels.size === 0 && /content="LibreOffice|id="docs-internal-guid/.test(html) && this.body.querySelector("ol");
    this.notes = new Map([...this.body.querySelectorAll(NOTES)].map((note) => [note.id, note]));
    for (const note of this.notes.values()) note.remove();
    unpackTextBoxes(this.body, this.styleOf);
  }

  read() {
    const { landscape } = this;
    const blocks = attachCaptions(this.blocksOf(this.body, { format: {} }));
    if (this.landscape !== landscape) blocks.push({ kind: "section_break", landscape });
    const rows = blocks.length === 1 && !blocks[0].caption && !blocks[0].source && blocks[0].table?.rows;
    return rows?.length === 1 && rows[0].cells.length === 1 ? rows[0].cells[0].blocks : blocks; // one cell of a sheet is text
  }

  lose(kind, detail) {
    this.losses.push({ kind, detail, near: this.near, cell: this.cell });
  }

  blocksOf(element, context) {
    const { blocks, open, near } = this;
    Object.assign(this, { blocks: [], open: null });
    this.element(element, context);
    this.close();
    const innerBlocks = keepNumbers(this.blocks);
    Object.assign(this, { blocks, open, near });
    return innerBlocks;
  }

  add(run, { block, align }) {
    if (!this.open) {
      // A second paragraph of a list item has no label.
      this.open = { kind: "paragraph", ...(!block?.isUsed && block), align, runs: [] };
      if (block) block.isUsed = true;
      if (!this.cell) this.near = "";
    }
    this.open.runs.push(run);
    if (!this.cell) this.near = (this.near + (run.text ?? "")).slice(-200);
  }

  close() {
    const runs = this.open?.runs ?? [];
    while (runs.at(-1)?.text?.trim() === "") runs.pop();
    if (runs.at(-1)?.text) runs.at(-1).text = runs.at(-1).text.trimEnd();
    if (runs.length > 0) this.blocks.push(this.open);
    this.open = null;
  }

  text(raw, context) {
    let text = cleanText(decode(raw, context.font));
    if (!context.keepsSpaces) text = text.replace(/[ \t\r\n]+/g, " ");
    if (!context.keepsSpaces && /[ \n]$/.test(this.open?.runs.at(-1).text)) text = text.replace(/^ /, "");
    if (!this.open) text = text.trimStart();
    if (text.includes(UNKNOWN)) this.lose("symbol");
    if (text) this.add({ ...context.format, text: text.replaceAll("\u00a0", " ") }, context);
  }

  /** Return whether an element is excluded from the visible text, and report any content that is lost. */
  isLeftOut(element, style) {
    if (element.matches(NOT_CONTENT) || style["mso-list"] === "ignore" || style["mso-special-character"] === "comment") return true;
    const kind = whyInvisible(element, style);
    const note = kind === "comment" && element.hash && element.ownerDocument.getElementById(element.hash.replace("#_mso", "_"));
    const text = kind && (note || element).textContent.replace(/\s+/g, " ").trim();
    if (text) this.lose(kind, text);
    return Boolean(kind);
  }

  inside(element, outer, style = this.styleOf(element)) {
    return {
      ...outer,
      format: formatOf(element, style, outer.format),
      font: style["font-family"] ?? element.getAttribute("face")?.toLowerCase() ?? outer.font,
      keepsSpaces: outer.keepsSpaces || element.localName === "pre" || (element.localName === "span" && /^pre/.test(style["white-space"])),
    };
  }

  element(element, outer) {
    const [tag, style] = [element.localName, this.styleOf(element)];
    if (this.isLeftOut(element, style)) return;
    const context = this.inside(element, outer, style);
    if (tag === "br") return this.open && this.add({ ...context.format, text: "\n" }, context);
    if (tag === "img") return this.image(element, style, context);
    if (tag === "input" || tag === "select") return this.field(element, context);
    if (/^(svg|object|embed|canvas|iframe|video|audio|math|v:imagedata)$/.test(tag)) return this.lose("drawing");
    if (tag === "a" && this.anchor(element, context)) return;
    if ((/^(s|strike)$/.test(tag) || /line-through/.test(style["text-decoration"])) && element.textContent.trim()) this.lose("struck", element.textContent);
    if (tag === "table") {
      this.close();
      return this.blocks.push(...readTable(this, element, context));
    }
    if (BLOCK.test(tag)) this.startBlock(element, style, context);
    for (const child of element.childNodes) {
      if (child.nodeType === Node.ELEMENT_NODE) this.element(child, context);
      else if (child.nodeType === Node.TEXT_NODE) this.text(child.data, context);
      else this.comment(child.data);
    }
    if (BLOCK.test(tag)) this.close();
  }

  startBlock(element, style, context) {
    const tag = element.localName;
    this.close();
    context.align = alignOf(element, style) ?? context.align;
    this.section(this.rules.get(`@page ${style.page}`));
    const marker = /^(p|h\d)$/.test(tag) && [...element.querySelectorAll("span")].find((span) => /mso-list:\s*ignore/i.test(span.dataset.css));
    const label = marker ? this.labelOf(marker, element) : "";
    if (element === this.doubtfulList) this.lose("numbering");
    if (tag === "ol" || tag === "ul") context.list = htmlList(element, style, context.list);
    else if (tag === "li") context.block = htmlItem(element, style, context.list, this.labels.get(element));
    else if (/^h\d$/.test(tag)) {
      if (this.cell || context.block) context.format.bold = true;
      else context.block = { kind: "heading", level: tag[1] - 1 };
      this.text(`${label} `, context);
    } else if (marker) context.block = wordItem(label, style, this.rules);
  }

  labelOf(marker, paragraph) {
    let font;
    for (let span = marker; span !== paragraph; span = span.parentElement) font ??= this.styleOf(span)["font-family"];
    return decode(marker.textContent, font).replace(/\s+/g, " ").trim().slice(0, 80);
  }

  section(page) {
    const landscape = page?.["mso-page-orientation"] === "landscape";
    if (!page || this.cell || landscape === this.landscape) return;
    this.landscape = landscape;
    this.blocks.push({ kind: "section_break", landscape });
  }

  /** Read a link or a footnote reference. Return true if its content is not text. */
  anchor(element, context) {
    const href = element.getAttribute("href")?.trim().replaceAll(" ", "%20") ?? "#";
    const id = NOTE_LINK.exec(href)?.slice(1).join("");
    if (id) {
      const note = this.notes.get(id);
      this.notes.delete(id);
      const blocks = note ? this.blocksOf(note, { format: {} }) : [];
      const text = plainText(blocks, " ");
      const links = new Set(blocks.flatMap(({ runs = [] }) => runs.map(({ link }) => link)).filter((link) => link && !text.includes(link)));
      if (blocks.some(({ image }) => image)) this.lose("picture");
      if (text) this.add({ footnote: [text, ...links].join(" ") }, context);
      else this.lose("footnote");
    }
    if (id || BACK_LINK.test(href)) return true;
    if (isSafeLink(href)) Object.assign(context.format, { link: href, underline: false });
    else if (!href.startsWith("#")) this.lose("link", href);
    return false;
  }

  field({ type, checked, value, selectedOptions }, context) {
    if (type === "checkbox" || type === "radio") this.text(checked ? "☑" : "☐", context);
    else if (type !== "hidden" && type !== "password") this.text(selectedOptions?.[0]?.text ?? value, context);
  }

  // Word puts text boxes, equations and form fields into conditional comments.
  comment(data) {
    if (/^\[if gte vml[^]*<v:textbox/.test(data)) this.lose("textBox");
    else if (/<m:oMath/.test(data)) this.lose("drawing", data.replace(/^[^>]*>|<[^<>]*(>|$)|&nbsp;/g, "").replace(/\s+/g, " ").trim());
    else if (/FORM(CHECKBOX|DROPDOWN)/.test(data)) this.lose("field");
  }

  image(element, style, context) {
    const [file, alt, pixels] = [this.files.get(element), element.alt.replace(/\s+/g, " ").trim(), widthOf(element, style)];
    if (!file) return this.lose("picture", alt);
    this.close();
    this.blocks.push({ kind: "image", pending: this.uploads.register(file), image: { alt, ...(pixels && { width: percentOf(pixels, context.width || undefined) }) } });
  }
}
