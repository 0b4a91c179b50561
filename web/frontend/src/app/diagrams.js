// Loads the diagram viewer only when a diagram comes into view; the list beside it says the same in words.

export function startDiagrams() {
  const observer = new IntersectionObserver((entries) => {
    for (const { isIntersecting, target } of entries) {
      if (!isIntersecting || target.dataset.state) continue;
      observer.unobserve(target);
      loadViewer(target);
    }
  });
  const observeDiagrams = (root) => {
    for (const element of root.querySelectorAll?.("[data-diagram]") ?? []) {
      if (!element.dataset.state) observer.observe(element);
    }
  };
  observeDiagrams(document);
  document.addEventListener("diagram-pick", selectClickedStep);
  document.addEventListener("click", revealInDiagrams);
  document.addEventListener("htmx:load", (event) => {
    observeDiagrams(event.target.parentNode ?? document);
    const tokenTable = event.target.closest?.("[data-diagram-tokens]"); // a reloaded table carries the new tokens
    if (tokenTable) updateTokens(tokenTable.dataset.diagramTokens);
  });
}

function updateTokens(tokens) {
  const diagram = document.querySelector("[data-diagram]");
  if (!diagram || diagram.dataset.tokens === tokens) return;
  diagram.dataset.tokens = tokens;
  diagram.dispatchEvent(new Event("tokens"));
}

// Ticks the clicked step's checkbox (`data-element`), or selects the step in the `data-diagram-pick` list.
function selectClickedStep(event) {
  const box = document.querySelector(`[data-element="${CSS.escape(event.detail)}"]`);
  const list = document.querySelector("[data-diagram-pick]");
  if (box) box.checked = true;
  else if (list?.querySelector(`option[value="${CSS.escape(event.detail)}"]`)) list.value = event.detail;
  else return;
  event.preventDefault();
}

// A button `data-look` leads to its shape in the diagrams of its section, and a button `data-highlight` to its path.
function revealInDiagrams(event) {
  const button = event.target.closest?.("button[data-look], button[data-highlight]");
  const diagrams = button?.closest("section").querySelectorAll("[data-diagram]") ?? [];
  for (const diagram of diagrams) {
    diagram.closest("details")?.setAttribute("open", "");
    const action = button.dataset.highlight ? "highlight" : "look";
    diagram.dataset[action] = button.dataset[action];
    diagram.dispatchEvent(new Event(`diagram-${action}`));
  }
  diagrams[0]?.scrollIntoView({ block: "center" });
}

async function loadViewer(element) {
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
