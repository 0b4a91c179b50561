// Writes stacked marks into one element of each kind that a page shows, and counts the rows of pixels that they ink.
window.thaiMarks = (() => {
  const FIELDS = "input:is(:not([type]), [type=text], [type=search], [type=email], [type=tel], [type=url]), textarea, select";
  const [CLEAR, FAINT] = [255, 32]; // ink of a row: what has a whole black pixel must be there at least faintly
  const blank = new CSSStyleSheet();
  blank.replaceSync(`*, ::before, ::after, ::marker, ::placeholder { color: transparent !important; fill: transparent !important;
    stroke: transparent !important; border-color: transparent !important; outline: none !important; box-shadow: none !important;
    background-image: none !important; text-decoration: none !important; transition: none !important; resize: none !important;
    scrollbar-color: transparent transparent; } ::before, ::after, ::backdrop, ::selection { background: none !important; }
    img, progress, [type=checkbox], [type=radio], [type=file] { opacity: 0 !important; }
    :is(input, textarea)::placeholder { color: inherit !important; opacity: 1 !important; }`);
  let [samples, undo] = [[], []];

  const named = (element) => [element.localName, ...element.classList].join(".");
  const texts = (element) => [...element.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE && node.data.trim());
  const set = (target, name, value) => {
    const before = target[name];
    undo.push(() => { target[name] = before; });
    target[name] = value;
  };
  const styled = (element, more) => set(element.style, "cssText", `${element.style.cssText};${more}`);

  function boxOf(element) {
    if (element.matches(FIELDS)) return element.getBoundingClientRect();
    const range = document.createRange();
    range.selectNode(texts(element)[0]);
    const [{ left, right, top, bottom, height }, own] = [range.getBoundingClientRect(), element.getBoundingClientRect()];
    return { left, right: Math.min(right, own.right), top, bottom, height };
  }

  // Not hidden, not scrolled away and not under a menu: both ends of its line can be pointed at.
  function isSeen(element) {
    const { left, right, top, bottom, height } = boxOf(element);
    const around = element.closest("svg") ?? element;
    if (height < 6 || element.getBoundingClientRect().height < 6 || !element.checkVisibility({ visibilityProperty: true, opacityProperty: true })) return false;
    const drawing = element.closest("svg")?.getBoundingClientRect();
    if (drawing && (top - height < drawing.top || bottom + height > drawing.bottom)) return false;
    if (drawing && (left < drawing.left || right > drawing.right)) return false;
    if (top < 0 || bottom + 8 > innerHeight) return false;
    return [left + 4, right - 4].every((x) => {
      const hit = document.elementFromPoint(x, (top + bottom) / 2);
      return hit && (around.contains(hit) || (hit.contains(around) && getComputedStyle(around).pointerEvents === "none"));
    });
  }

  function write(element, text, placeholders) {
    if (placeholders) {
      set(element, "value", "");
      set(element, "placeholder", text);
    } else if (element.matches("select")) set(element.selectedOptions[0], "textContent", text);
    else if (element.matches(FIELDS)) set(element, "value", text);
    else texts(element).forEach((node, place) => set(node, "data", place ? "" : text));
    styled(element, `white-space: nowrap !important; min-width: ${element.matches(FIELDS) ? "13em" : "max-content"} !important`);
  }

  function inkedRows({ data, width, height }, least) {
    let rows = 0;
    for (let y = 0; y < height; y++) {
      let ink = 0;
      for (let x = 0; x < width; x++) ink += 255 - data[(y * width + x) * 4 + 1];
      if (ink > least) rows++;
    }
    return rows;
  }

  function paper(width, height) {
    const pen = new OffscreenCanvas(width, height).getContext("2d", { willReadFrequently: true });
    pen.fillStyle = "white";
    pen.fillRect(0, 0, width, height);
    pen.fillStyle = "black";
    return pen;
  }

  function wholeRows({ font, size }, text) {
    const pen = paper(Math.ceil(size * 14), Math.ceil(size * 4));
    pen.font = font;
    pen.fillText(text, 4, Math.round(size * 2));
    return inkedRows(pen.getImageData(0, 0, pen.canvas.width, pen.canvas.height), CLEAR);
  }

  return {
    /** Write the text everywhere; returns how many pictures it takes so that no two samples of one lie close together. */
    async begin(text, within, placeholders) {
      const kinds = new Map();
      for (const element of document.querySelectorAll(`:is(${within}) ${placeholders ? ":is(input, textarea)" : "*"}`)) {
        if (element.matches("option, select:not(:has(:checked))") || !(element.matches(FIELDS) || texts(element).length)) continue;
        const shape = element.closest(".djs-element")?.dataset.elementId.endsWith("_label") ? " beside a shape" : "";
        const own = element.closest("whole-words")?.parentElement ?? element; // a wrapper of words is no kind of its own
        const kind = `${named(own.parentElement)} > ${named(own)}${shape}${placeholders ? "::placeholder" : ""}`;
        if (!kinds.has(kind) && isSeen(element)) kinds.set(kind, element);
      }
      const opaque = [...document.querySelectorAll("*")].filter((one) => getComputedStyle(one).backgroundColor !== "rgba(0, 0, 0, 0)");
      document.adoptedStyleSheets = [blank];
      for (const element of opaque) styled(element, "background-color: white !important"); // it still hides what lies under it
      for (const element of kinds.values()) write(element, text, placeholders);
      document.body.getBoundingClientRect();
      await document.fonts.ready;
      for (let frame = 0; frame < 4; frame++) await new Promise(requestAnimationFrame); // a drawing follows its canvas's new size
      samples = [];
      for (const [kind, element] of kinds) {
        if (!isSeen(element)) continue;
        const { fontStyle, fontWeight, fontSize, fontFamily } = getComputedStyle(element);
        const size = parseFloat(fontSize);
        const { left, right, top, bottom } = boxOf(element);
        const box = { left, right, top: Math.max(0, top - size / 2), bottom: bottom + size / 2 };
        const near = samples.filter(({ box: other }) => other.left < right && left < other.right && other.top < box.bottom && box.top < other.bottom);
        let picture = 0;
        while (near.some((other) => other.picture === picture)) picture++;
        samples.push({ kind, element, box, size: size * devicePixelRatio, picture, font: `${fontStyle} ${fontWeight} ${size * devicePixelRatio}px ${fontFamily}` });
      }
      return Math.max(-1, ...samples.map(({ picture }) => picture)) + 1;
    },

    show(picture) {
      for (const sample of samples) {
        for (const name of ["color", "fill"]) sample.element.style.setProperty(name, sample.picture === picture ? "black" : "transparent", "important");
      }
    },

    /** Return for each sample of a picture how many rows it has less than the same letters with room around them. */
    async read(picture, png, text) {
      const image = await createImageBitmap(new Blob([Uint8Array.from(atob(png), (sign) => sign.charCodeAt(0))]));
      if (Math.abs(image.width - innerWidth * devicePixelRatio) > 2) throw new Error(`Expected a picture in pixels of the screen, but it is ${image.width} wide.`);
      const pen = paper(image.width, image.height);
      pen.drawImage(image, 0, 0);
      return samples.filter((sample) => sample.picture === picture).map((sample) => {
        const [left, right, top, bottom] = ["left", "right", "top", "bottom"].map((side) => sample.box[side] * devicePixelRatio);
        const seen = pen.getImageData(left, top, Math.min(right, image.width) - left, Math.min(bottom, image.height) - top);
        return [sample.kind, Math.max(0, wholeRows(sample, text) - inkedRows(seen, FAINT))];
      });
    },

    end() {
      while (undo.length) undo.pop()();
      document.adoptedStyleSheets = [];
    },
  };
})();
