// Undo and redo say what they did, in the sentences in which the server tells every change.
import { sendDrawn } from "./saving.js";

const PAUSE = 250;

export function tellUndone(modeler, line, file) {
  const stack = modeler.get("commandStack");
  const drawn = async () => (await modeler.saveXML()).xml; // written at once, and only answered later
  let timer;
  let turn = 0;
  for (const [act, can] of [["undo", "canUndo"], ["redo", "canRedo"]]) {
    const done = stack[act].bind(stack);
    stack[act] = async () => {
      if (!stack[can]()) return;
      const first = drawn();
      const replaced = done();
      if (replaced) await replaced;
      const [own, sides] = [turn, act === "undo" ? [drawn(), first] : [first, drawn()]];
      timer = setTimeout(async () => {
        const [before, xml] = await Promise.all(sides);
        const asked = sendDrawn(line.dataset.undone, file, { xml, before, revision: 0 });
        const { told } = await asked.then((answer) => answer.json()).catch(() => ({}));
        if (own === turn) line.textContent = line.dataset[act].replace("{}", () => told ?? line.dataset.unknown);
      }, PAUSE);
    };
  }
  modeler.on("commandStack.changed", () => {
    turn += 1;
    clearTimeout(timer);
    line.textContent = "";
  });
}
