// Draws the path on which a plan gets stuck, and lists its steps in the finding.
import { highlighter } from "../viewer/highlight.js";
import { zoomTo } from "./view.js";

const createElement = (tag, properties) => Object.assign(document.createElement(tag), properties);

export function stuckPaths(modeler) {
  const [highlight, translate] = [highlighter(modeler), modeler.get("translate")];

  function list(lines, start) {
    const steps = createElement("ol", { start });
    steps.append(...lines.map((textContent) => createElement("li", { textContent })));
    return steps;
  }

  function collapsed(textContent, ...content) {
    const details = createElement("details");
    details.append(createElement("summary", { textContent }), ...content);
    return details;
  }

  function show(path) {
    const shape = modeler.get("elementRegistry").get(path.highlight.focus);
    highlight(path.highlight);
    if (shape) zoomTo(modeler, shape); // At the edge of the view, the palette could cover it.
  }

  return {
    /** Draw the first stuck path in a file, or clear the last one. The view stays where the user is working. */
    draw(problems, file) {
      highlight({ ...problems.find((problem) => problem.path && problem.refuses && problem.file === file)?.path.highlight, zoom: false });
    },
    /** Return the form that starts a test run along the path of a finding. */
    playForm(mark, draftUrl) {
      const form = createElement("form", { method: "post", action: `${new URL(draftUrl, location.href).pathname}/try` });
      form.append(
        createElement("input", { type: "hidden", name: "csrf_token", value: document.querySelector('meta[name="csrf-token"]').content }),
        createElement("input", { type: "hidden", name: "play_finding", value: mark }),
        createElement("button", { type: "submit", className: "btn btn-sm btn-quiet", textContent: translate("Play it") }),
      );
      return form;
    },
    /** Return the list of a path's steps. Opening it zooms to the path if that is in the open file. */
    steps(path, isInThisFile) {
      const earlier = path.earlier.length ? [collapsed(`${translate("Earlier steps")} (${path.earlier.length})`, list(path.earlier, 1))] : [];
      const details = collapsed(path.title, ...earlier, list(path.lines, path.earlier.length + 1));
      details.dataset.stuckPath = "";
      details.addEventListener("toggle", () => details.open && isInThisFile && show(path));
      return details;
    },
  };
}
