// The editor's tools: undo, zoom, search, export and print.
import { findSteps } from "./finding.js";
import { resized, showWhole } from "./view.js";

export function startTools(modeler, container, file) {
  const stack = modeler.get("commandStack");
  const stem = file.replace(/\.[^.]+$/, "");
  const showsWholeProcess = () => container.dataset.view === "whole";
  const onDiagram = (action) => () => {
    modeler.get("eventBus").fire("editor.reveal");
    action();
  };
  new ResizeObserver(() => resized(modeler)).observe(modeler.get("canvas").getContainer()); // the canvas caches its size
  const actions = {
    find: findSteps(modeler),
    lane: onDiagram(() => modeler.get("laneDrawing").add()),
    undo: () => stack.undo(),
    redo: () => stack.redo(),
    fit: onDiagram(() => showWhole(modeler)),
    in: () => modeler.get("zoomScroll").stepZoom(1),
    out: () => modeler.get("zoomScroll").stepZoom(-1),
    bpmn: async () => download((await modeler.saveXML({ format: true })).xml, "application/xml", file),
    svg: async () => download(await svgWithFonts(modeler), "image/svg+xml", `${stem}.svg`),
    png: async () => (await renderToCanvas(modeler)).toBlob((blob) => download(blob, "image/png", `${stem}.png`), "image/png"),
    print: async () => (showsWholeProcess() ? window.print() : printPicture(await renderToCanvas(modeler))),
  };
  for (const button of container.querySelectorAll("[data-editor-act]")) {
    button.addEventListener("click", () => {
      button.closest("details")?.removeAttribute("open");
      actions[button.dataset.editorAct]();
    });
  }
  // The canvas has these keys itself, but cannot take the focus while the whole process is shown.
  document.addEventListener("keydown", (event) => {
    const action = { KeyZ: event.shiftKey ? "redo" : "undo", KeyY: "redo" }[event.code];
    if (action && (event.ctrlKey || event.metaKey) && showsWholeProcess() && !document.querySelector("dialog[open]")) actions[action]();
  });
  const refresh = () => {
    container.querySelector('[data-editor-act="undo"]').disabled = !stack.canUndo();
    container.querySelector('[data-editor-act="redo"]').disabled = !stack.canRedo();
  };
  modeler.on("commandStack.changed", refresh);
  refresh();
}

function download(content, type, name) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(content instanceof Blob ? content : new Blob([content], { type }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}

// Returns the diagram as SVG with the font embedded, since other computers may not have it.
async function svgWithFonts(modeler) {
  const { svg } = await modeler.saveSVG();
  const faces = [...document.styleSheets].flatMap((sheet) => [...sheet.cssRules]).filter((rule) => rule instanceof CSSFontFaceRule && /Sarabun/.test(rule.style.fontFamily) && ["400", "normal"].includes(rule.style.fontWeight));
  const rules = await Promise.all(faces.map(async ({ style, parentStyleSheet }) => {
    const [, fontUrl] = /url\("?([^")]+)"?\)/.exec(style.src);
    const bytes = await (await fetch(new URL(fontUrl, parentStyleSheet.href))).arrayBuffer();
    const text = btoa(Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join(""));
    return `@font-face{font-family:Sarabun;unicode-range:${style.unicodeRange || "U+0-10FFFF"};src:url(data:font/woff2;base64,${text})}`;
  }));
  return svg.replace(/(<svg[^>]*>)/, `$1<style>${rules.join("")}</style>`);
}

// An SVG image loads before its embedded fonts do, so the shapes come from the SVG and the text is drawn
// separately.
async function renderToCanvas(modeler) {
  const { svg } = await modeler.saveSVG();
  const shapes = new Image();
  shapes.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg.replace(/<text\b.*?<\/text>/gs, ""))}`;
  await shapes.decode();
  const [left, top] = /viewBox="([^"]+)"/.exec(svg)[1].split(" ").map(Number);
  const scale = Math.min(2, 8000 / Math.max(shapes.width, shapes.height));
  const picture = Object.assign(document.createElement("canvas"), { width: shapes.width * scale, height: shapes.height * scale });
  const context = picture.getContext("2d");
  context.fillStyle = "#ffffff";
  context.fillRect(0, 0, picture.width, picture.height);
  context.drawImage(shapes, 0, 0, picture.width, picture.height);
  const layer = modeler.get("canvas").getActiveLayer();
  const onPicture = new DOMMatrix().scale(scale).translate(-left, -top).multiply(layer.getCTM().inverse());
  for (const line of layer.querySelectorAll("tspan")) {
    const { fill, fontFamily, fontSize, fontWeight } = getComputedStyle(line);
    context.setTransform(onPicture.multiply(line.parentNode.getCTM()));
    Object.assign(context, { fillStyle: fill, font: `${fontWeight} ${fontSize} ${fontFamily}` });
    context.fillText(line.textContent, line.getAttribute("x"), line.getAttribute("y"));
  }
  return picture;
}

function printPicture(picture) {
  picture.className = "printed-drawing";
  picture.setAttribute("role", "img");
  picture.setAttribute("aria-label", document.title);
  document.body.append(picture);
  window.addEventListener("afterprint", () => picture.remove(), { once: true });
  window.print();
}
