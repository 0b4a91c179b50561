// Finding steps by a part of their name: with the button, or with Ctrl+F wherever on the page one is.
import { getLabel, isLabel } from "bpmn-js/lib/util/LabelUtil";
import { is } from "bpmn-js/lib/util/ModelUtil";
import { translated } from "../viewer/names.js";
import { laneOf } from "./lanes.js";
import { zoomTo } from "./view.js";

const plain = (text) => text.toLowerCase().replace(/[๐-๙]/g, (digit) => digit.charCodeAt(0) - 0x0e50);

/** Let the search of the canvas find by what people read, and return what opens it. */
export function findSteps(modeler) {
  const [pad, shapes] = [modeler.get("searchPad"), modeler.get("elementRegistry")];
  const named = (shape) => shape.parent && !isLabel(shape) && getLabel(shape);
  pad.registerProvider({
    find(typed) {
      const words = plain(typed).split(/\s+/).filter(Boolean);
      const found = shapes.filter((shape) => named(shape) && words.every((word) => plain(`${getLabel(shape)}|${translated(getLabel(shape))}`).replace(/\s/g, "").includes(word)));
      found.sort((one, other) => is(other, "bpmn:Activity") - is(one, "bpmn:Activity"));
      none.hidden = found.length > 0;
      return found.map((element) => ({ element, primaryTokens: [{ value: translated(getLabel(element)) }], secondaryTokens: [{ value: translated(laneOf(element)?.name) || " " }] }));
    },
  });
  const box = modeler.get("canvas").getContainer().querySelector(".djs-search-container");
  const none = Object.assign(document.createElement("p"), { className: "editor-none-found", role: "status", hidden: true, textContent: modeler.get("translate")("No step has this name") });
  box.append(none);
  modeler.on("searchPad.cleared", () => void (none.hidden = true));
  modeler.on(["searchPad.preselected", "searchPad.selected"], (_event, shape) => zoomTo(modeler, shape));
  const field = box.querySelector("input");
  field.addEventListener("input", () => field.dispatchEvent(new KeyboardEvent("keyup", { key: "Process", bubbles: true }))); // pasted, or typed on a phone
  const open = () => (pad.isOpen() ? field.select() : pad.open());
  const onKey = (event) => {
    if (event.code !== "KeyF" || !(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey || document.querySelector("dialog[open]")) return;
    event.preventDefault();
    event.stopPropagation();
    open();
  };
  document.addEventListener("keydown", onKey, true);
  return () => setTimeout(open); // the click that asks for it would close it again
}
