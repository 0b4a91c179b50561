// Undo across edits that replace the whole diagram. An import clears the command stack, so its states are kept here as XML.
import { replaceDiagram } from "./view.js";

const MAX_STATES = 50;

/** Extend undo and redo. Returns `replace({ xml, added, removed })`, which shows a diagram as one step of undo. */
export function startHistory(modeler, changeForms) {
  const stack = modeler.get("commandStack");
  const native = Object.fromEntries(["undo", "redo", "canUndo", "canRedo"].map((name) => [name, stack[name].bind(stack)]));
  const CAN = { undo: "canUndo", redo: "canRedo" };
  const states = { undo: [], redo: [] };
  const currentXml = async () => (await modeler.saveXML({ format: true })).xml;
  let replacing = false;

  // Shows a state. The current one and those on the command stack can then be reached by `back`.
  async function show({ xml, added = {}, removed = {} }, back, trigger) {
    replacing = true;
    try {
      const previousStates = [{ xml: await currentXml(), added: removed, removed: added }];
      while (native[CAN[back]]() && previousStates.length < MAX_STATES) {
        native[back]();
        previousStates.unshift({ xml: await currentXml() });
      }
      await replaceDiagram(modeler, xml);
      states[back] = [...states[back], ...previousStates].slice(-MAX_STATES);
      changeForms(added, removed);
    } finally {
      replacing = false;
    }
    modeler.get("eventBus").fire("commandStack.changed", { trigger });
    modeler.get("canvas").focus();
  }

  for (const [action, back] of [["undo", "redo"], ["redo", "undo"]]) {
    stack[CAN[action]] = () => native[CAN[action]]() || states[action].length > 0;
    stack[action] = () => {
      if (replacing || !stack[CAN[action]]()) return undefined;
      return native[CAN[action]]() ? native[action]() : show(states[action].pop(), back, action);
    };
  }
  modeler.on("commandStack.changed", 2000, ({ trigger }) => {
    if (trigger === "execute") states.redo = [];
  });
  modeler.on("import.parse.start", () => {
    if (replacing) return;
    Object.assign(states, { undo: [], redo: [] }); // older states would discard a colleague's merged changes
    stack.clear();
  });
  return (state) => show(state, "undo", "execute");
}
