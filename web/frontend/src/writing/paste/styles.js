// Parses pasted HTML and its styles. The browser never sees styles or event handlers, because the CSP would refuse each one.

// Word marks the values from before a tracked change of format with !msorm.
function declarations(text) {
  const pairs = text.toLowerCase().split(";").map((declaration) => declaration.split(":").map((part) => part.replace(/\s+/g, " ").trim()));
  return Object.fromEntries(pairs.filter((pair) => pair.length > 1 && !pair[1].endsWith("!msorm")));
}

export function parseHtml(html) {
  const rules = new Map();
  function collect(_element, css) {
    for (const rule of css.replace(/\/\*[\s\S]*?\*\/|<!--|-->/g, "").split("}")) {
      const [selectors, body = ""] = rule.split("{");
      for (const name of selectors.toLowerCase().split(",").map((selector) => selector.trim())) rules.set(name, { ...rules.get(name), ...declarations(body) });
    }
    return "";
  }
  const inert = html.replace(/<style[^<>]*>([\s\S]*?)(?:<\/style>|$)/gi, collect).replace(/<base\b[^<>]*>/gi, "").replace(/<[a-z][^<>]*>/gi, (tag) => tag.replace(/(\s)style=/gi, "$1data-css=").replace(/\s(?=on[a-z]+=)/gi, " data-"));
  function styleOf(element) {
    const classes = [...element.classList].flatMap((name) => [`.${name}`, `${element.localName}.${name}`]);
    return Object.assign({}, ...[element.localName, ...classes].map((name) => rules.get(name.toLowerCase())), declarations(element.getAttribute("data-css") ?? ""));
  }
  return { body: new DOMParser().parseFromString(inert, "text/html").body, rules, styleOf };
}

const PIXELS = { pt: 4 / 3, in: 96, cm: 96 / 2.54, mm: 96 / 25.4, "%": 6 };

/** Return an element's width in CSS pixels, or 0. */
export function widthOf(element, style) {
  const [, number, unit] = /^([\d.]+)(pt|in|cm|mm|%)?/.exec(element.getAttribute("width") ?? style.width ?? "") ?? [];
  return Math.min(Math.round(number * (PIXELS[unit] ?? 1)) || 0, 9999);
}

const TAGS = { b: "bold", strong: "bold", i: "italic", em: "italic", u: "underline", sup: "superscript", sub: "subscript" };

/** Return the character format inside an element. */
export function formatOf({ localName, className }, style, outer) {
  const format = { ...outer };
  if (Object.hasOwn(TAGS, localName)) format[TAGS[localName]] = true;
  if (style["font-weight"] && !/^h\d$/.test(localName)) format.bold = /bold|[6-9]00/.test(style["font-weight"]);
  if (style["font-style"]) format.italic = /italic|oblique/.test(style["font-style"]);
  if (/underline/.test(style["text-decoration"] ?? style["text-decoration-line"]) && className !== "msoIns" && localName !== "ins") format.underline = true;
  if (/^su(per|b)$/.test(style["vertical-align"])) format[`${style["vertical-align"]}script`] = true;
  if (format.superscript) format.subscript = false;
  if (format.link) format.underline = false;
  return format;
}

export const alignOf = (element, style) => /left|center|right|justify/.exec(`${style["text-align"]} ${element.getAttribute("align")}`.toLowerCase())?.[0];
