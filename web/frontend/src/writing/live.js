// The picker and the preview of live blocks. The server draws both.
const DEPENDENT = { q: ["query", "view", "period"], measure: ["query", "view", "period"], query: ["view"] };
const latestRequests = new WeakMap();

const templateOf = (container) => container.querySelector("template[data-live-url]");

function argumentsOf({ query, view = "table", parameters = [] }) {
  return { ...Object.fromEntries(parameters.map(({ name, value }) => [name, value])), query, view };
}

// The page brings the previews of its first blocks. Each is used once, because the data may change.
function takePreview(container, params) {
  for (const template of container.querySelectorAll("template[data-preview]")) {
    const preview = JSON.parse(template.dataset.preview);
    if (JSON.stringify(argumentsOf(preview.live)) !== JSON.stringify(params)) continue;
    template.remove();
    return preview;
  }
  return null;
}

// Returns null if a later request for the same element has started.
async function load(container, element, params) {
  latestRequests.set(element, params);
  element.setAttribute("aria-busy", "true");
  const url = `${templateOf(container).dataset.liveUrl}?${new URLSearchParams(params)}`;
  const result = takePreview(container, params) ?? await fetch(url, { headers: { Accept: "application/json" } })
    .then((response) => (response.ok ? response.json() : {}))
    .catch(() => ({}));
  if (latestRequests.get(element) !== params) return null;
  element.removeAttribute("aria-busy");
  if (result.html) {
    const focused = element.contains(document.activeElement) && document.activeElement.id;
    element.replaceChildren(...new DOMParser().parseFromString(result.html, "text/html").body.children);
    if (focused) document.getElementById(focused)?.focus();
  }
  return result;
}

export async function showLive(container, element, block) {
  const result = await load(container, element, argumentsOf(block.live));
  if (result && !result.html) element.textContent = templateOf(container).dataset.failed;
  return { caption: block.caption || result?.caption || "", source: result?.source ?? "" };
}

export function pickLive(container, block) {
  const dialog = document.importNode(templateOf(container).content.firstElementChild, true);
  const [choices, caption, confirmButton, failure] = ["[data-choices]", "#live-caption", "[data-use]", "[role=alert]"].map((selector) => dialog.querySelector(selector));
  let live = null;

  async function refresh(params) {
    confirmButton.disabled = true;
    const result = await load(container, choices, { ...params, pick: "1" });
    if (!result) return;
    ({ live } = result);
    failure.hidden = Boolean(result.html);
    failure.textContent = result.html ? "" : templateOf(container).dataset.failed;
    caption.placeholder = result.caption ?? "";
    confirmButton.disabled = !live;
  }

  choices.addEventListener("change", ({ target }) => {
    const unaffectedFields = [...choices.querySelectorAll("[name]")].filter(({ name }) => !DEPENDENT[target.name]?.includes(name));
    refresh(Object.fromEntries(unaffectedFields.map(({ name, value }) => [name, value])));
  });
  confirmButton.addEventListener("click", () => dialog.close("use"));
  caption.value = block?.caption ?? "";
  document.body.append(dialog);
  dialog.showModal();
  refresh(block ? argumentsOf(block.live) : {}).then(() => choices.querySelector("[name]")?.focus());
  return new Promise((resolve) => {
    dialog.addEventListener("close", () => {
      dialog.remove();
      const typed = caption.value.trim();
      resolve(dialog.returnValue === "use" ? { kind: "live", live, ...(typed && { caption: typed }) } : null);
    });
  });
}
