// The picker and the preview of live blocks. The server draws both.
const DEPENDENT = { q: ["query", "view", "period"], measure: ["query", "view", "period"], query: ["view"] };
const newest = new WeakMap();

const templateOf = (place) => place.querySelector("template[data-live-url]");

function argumentsOf({ query, view = "table", parameters = [] }) {
  return { ...Object.fromEntries(parameters.map(({ name, value }) => [name, value])), query, view };
}

// The page brings the previews of its first blocks. Each is used once, because the data may change.
function takePreview(place, asked) {
  for (const template of place.querySelectorAll("template[data-preview]")) {
    const preview = JSON.parse(template.dataset.preview);
    if (JSON.stringify(argumentsOf(preview.live)) !== JSON.stringify(asked)) continue;
    template.remove();
    return preview;
  }
  return null;
}

// Returns null if a later request for the same element has started.
async function load(place, element, asked) {
  newest.set(element, asked);
  element.setAttribute("aria-busy", "true");
  const url = `${templateOf(place).dataset.liveUrl}?${new URLSearchParams(asked)}`;
  const answer = takePreview(place, asked) ?? await fetch(url, { headers: { Accept: "application/json" } })
    .then((response) => (response.ok ? response.json() : {}))
    .catch(() => ({}));
  if (newest.get(element) !== asked) return null;
  element.removeAttribute("aria-busy");
  if (answer.html) {
    const focused = element.contains(document.activeElement) && document.activeElement.id;
    element.replaceChildren(...new DOMParser().parseFromString(answer.html, "text/html").body.children);
    if (focused) document.getElementById(focused)?.focus();
  }
  return answer;
}

export async function showLive(place, element, block) {
  const answer = await load(place, element, argumentsOf(block.live));
  if (answer && !answer.html) element.textContent = templateOf(place).dataset.failed;
  return { caption: block.caption || answer?.caption || "", source: answer?.source ?? "" };
}

export function pickLive(place, block) {
  const dialog = document.importNode(templateOf(place).content.firstElementChild, true);
  const [choices, caption, use, failure] = ["[data-choices]", "#live-caption", "[data-use]", "[role=alert]"].map((one) => dialog.querySelector(one));
  let live = null;

  async function refresh(asked) {
    use.disabled = true;
    const answer = await load(place, choices, { ...asked, pick: "1" });
    if (!answer) return;
    ({ live } = answer);
    failure.hidden = Boolean(answer.html);
    failure.textContent = answer.html ? "" : templateOf(place).dataset.failed;
    caption.placeholder = answer.caption ?? "";
    use.disabled = !live;
  }

  choices.addEventListener("change", ({ target }) => {
    const kept = [...choices.querySelectorAll("[name]")].filter(({ name }) => !DEPENDENT[target.name]?.includes(name));
    refresh(Object.fromEntries(kept.map(({ name, value }) => [name, value])));
  });
  use.addEventListener("click", () => dialog.close("use"));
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
