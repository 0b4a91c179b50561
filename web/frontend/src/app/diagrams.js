// Loads the diagram viewer only when a diagram comes into view; the list beside it says the same in words.

export function startDiagrams() {
  const observer = new IntersectionObserver((entries) => {
    for (const { isIntersecting, target } of entries) {
      if (!isIntersecting || target.dataset.state) continue;
      observer.unobserve(target);
      show(target);
    }
  });
  const find = (root) => {
    for (const element of root.querySelectorAll?.("[data-diagram]") ?? []) {
      if (!element.dataset.state) observer.observe(element);
    }
  };
  find(document);
  document.addEventListener("diagram-pick", pick);
  document.addEventListener("click", look);
  document.addEventListener("htmx:load", (event) => {
    find(event.target.parentNode ?? document);
    const told = event.target.closest?.("[data-diagram-tokens]"); // a table that has changed: so has the diagram above
    if (told) renew(told.dataset.diagramTokens);
  });
}

function renew(tokens) {
  const diagram = document.querySelector("[data-diagram]");
  if (!diagram || diagram.dataset.tokens === tokens) return;
  diagram.dataset.tokens = tokens;
  diagram.dispatchEvent(new Event("tokens"));
}

// A list `data-diagram-pick` takes the step that is clicked; a box with `data-element` is ticked by a click on its step.
function pick(event) {
  const box = document.querySelector(`[data-element="${CSS.escape(event.detail)}"]`);
  const list = document.querySelector("[data-diagram-pick]");
  if (box) box.checked = true;
  else if (list?.querySelector(`option[value="${CSS.escape(event.detail)}"]`)) list.value = event.detail;
  else return;
  event.preventDefault();
}

// A button `data-look` leads to its shape in the diagrams of its section, and a button `data-highlight` to its path.
function look(event) {
  const button = event.target.closest?.("button[data-look], button[data-highlight]");
  const diagrams = button?.closest("section").querySelectorAll("[data-diagram]") ?? [];
  for (const diagram of diagrams) {
    const action = button.dataset.highlight ? "highlight" : "look";
    diagram.dataset[action] = button.dataset[action];
    diagram.dispatchEvent(new Event(`diagram-${action}`));
  }
  diagrams[0]?.scrollIntoView({ block: "center" });
}

async function show(element) {
  element.dataset.state = "loading";
  const { viewerScript, viewerStyle } = document.documentElement.dataset;
  try {
    if (!document.querySelector(`link[href="${viewerStyle}"]`)) {
      const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href: viewerStyle });
      document.head.append(link);
    }
    const { showDiagram } = await import(viewerScript);
    await showDiagram(element);
    element.dataset.state = "ready";
  } catch (error) {
    element.dataset.state = "failed";
    element.querySelector("[data-diagram-failed]")?.removeAttribute("hidden");
    console.error("diagram could not be shown", error);
  }
}
