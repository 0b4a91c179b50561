// Searches for steps by name, from the More menu or with Ctrl+F anywhere on the page.
import { getLabel, isLabel } from "bpmn-js/lib/util/LabelUtil";
import { is } from "bpmn-js/lib/util/ModelUtil";
import { translated } from "../viewer/names.js";
import { laneOf } from "./lanes.js";
import { zoomTo } from "./view.js";

const normalize = (text) => text.toLowerCase().replace(/[๐-๙]/g, (digit) => digit.charCodeAt(0) - 0x0e50);

/** Make the canvas search match the displayed labels, and return a function that opens it. */
export function findSteps(modeler) {
  const [pad, shapes] = [modeler.get("searchPad"), modeler.get("elementRegistry")];
  const named = (shape) => shape.parent && !isLabel(shape) && getLabel(shape);
  pad.registerProvider({
    find(query) {
      const words = normalize(query).split(/\s+/).filter(Boolean);
      const matches = shapes.filter((shape) => named(shape) && words.every((word) => normalize(`${getLabel(shape)}|${translated(getLabel(shape))}`).replace(/\s/g, "").includes(word)));
      matches.sort((first, second) => is(second, "bpmn:Activity") - is(first, "bpmn:Activity"));
      noMatchNotice.hidden = matches.length > 0;
      return matches.map((element) => ({ element, primaryTokens: [{ value: translated(getLabel(element)) }], secondaryTokens: [{ value: translated(laneOf(element)?.name) || " " }] }));
    },
  });
  const box = modeler.get("canvas").getContainer().querySelector(".djs-search-container");
  const noMatchNotice = Object.assign(document.createElement("p"), { className: "editor-none-found", role: "status", hidden: true, textContent: modeler.get("translate")("No step has this name") });
  box.append(noMatchNotice);
  modeler.on("searchPad.cleared", () => void (noMatchNotice.hidden = true));
  modeler.on(["searchPad.preselected", "searchPad.selected"], (_event, shape) => zoomTo(modeler, shape));
  const field = box.querySelector("input");
  field.addEventListener("input", () => field.dispatchEvent(new KeyboardEvent("keyup", { key: "Process", bubbles: true }))); // pasted, or typed on a phone
  const open = () => {
    modeler.get("eventBus").fire("editor.reveal");
    return pad.isOpen() ? field.select() : pad.open();
  };
  const onKey = (event) => {
    if (event.code !== "KeyF" || !(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey || document.querySelector("dialog[open]")) return;
    event.preventDefault();
    event.stopPropagation();
    open();
  };
  document.addEventListener("keydown", onKey, true);
  return () => setTimeout(open); // deferred, or the same click would close it
}
