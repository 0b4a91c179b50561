// After undo or redo, shows the server's description of what changed.
import { postDiagram } from "./saving.js";

const DEBOUNCE_MS = 250;

export function startUndoMessages(modeler, status, file) {
  const stack = modeler.get("commandStack");
  const currentXml = async () => (await modeler.saveXML()).xml; // serialises immediately, though it resolves later
  let timer;
  let changeCount = 0;
  for (const [action, can] of [["undo", "canUndo"], ["redo", "canRedo"]]) {
    const runOriginal = stack[action].bind(stack);
    stack[action] = async () => {
      if (action === "undo" && modeler.get("eventBus").fire("invalidInput.discard")) return;
      if (!stack[can]()) return;
      const previousXml = currentXml();
      const replaced = runOriginal();
      if (replaced) await replaced;
      const [countAtRequest, versions] = [changeCount, action === "undo" ? [currentXml(), previousXml] : [previousXml, currentXml()]];
      timer = setTimeout(async () => {
        const [before, xml] = await Promise.all(versions);
        const request = postDiagram(status.dataset.undone, file, { xml, before, revision: 0 });
        const { told: description } = await request.then((response) => response.json()).catch(() => ({}));
        if (countAtRequest === changeCount) status.textContent = status.dataset[action].replace("{}", () => description ?? status.dataset.unknown);
      }, DEBOUNCE_MS);
    };
  }
  modeler.on("commandStack.changed", () => {
    changeCount += 1;
    clearTimeout(timer);
    status.textContent = "";
  });
}
