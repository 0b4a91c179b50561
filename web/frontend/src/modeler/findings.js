// Shows the server's validation findings on the shapes and in the editor's one list of problems, with buttons that open
// the field or apply a fix.
import { stuckPaths } from "./stuck-path.js";

const ACTION_LABELS = { field: "Open the field", mapping: "Open the field", change: "Choose another kind", remove: "Remove", draw: "Fix it", clean: "Fix it", mend: "Fix it", files: "Go to the files", law: "Cite the legal change" };
const DRAW_LABELS = { to: "Draw a line to …", from: "Draw a line from …", end: "Let it end here", ends: "Add an end event", start: "Add a start event", "way out": "End instead of looping", twin: "Merge the two", dissolve: "Remove", outcome: "Draw its path", gather: "Connect that path here too" };

/**
 * Return `show(checked, file, strays)`. `mend` applies a fix; it is omitted for a read-only draft,
 * which has no buttons.
 */
export function startFindings({ modeler, place: container, mend, draft, files, importFindings }) {
  const [list, count] = ["[data-findings]", "[data-findings-count]"].map((name) => container.querySelector(name));
  const shapes = modeler.get("elementRegistry");
  const canvas = modeler.get("canvas");
  const overlays = modeler.get("overlays");
  const translate = modeler.get("translate");
  const stuck = stuckPaths(modeler);
  const box = container.querySelector("[data-problems]");
  let marked = [];
  let shownCount;

  function renderFinding(problem, isInThisFile) {
    const item = document.createElement("li");
    item.className = problem.refuses ? "finding is-refusing" : "finding";
    item.dataset.finding = problem.mark;
    const [text, message, remedy] = ["div", "strong", "span"].map((tag) => document.createElement(tag));
    message.textContent = problem.place ? `${problem.place}: ${problem.message}` : problem.message;
    remedy.textContent = problem.remedy;
    text.append(message, remedy);
    if (problem.cause) text.prepend(Object.assign(document.createElement("span"), { textContent: problem.cause }));
    item.append(text);
    if (mend) item.append(...[problem.button, isInThisFile && problem.other].filter((action) => action && action.act !== "none").map((action) => renderButton({ ...problem, button: action }, isInThisFile)));
    if (problem.path) item.append(stuck.playForm(problem.mark, draft), stuck.steps(problem.path, isInThisFile));
    if (problem.consequences.length) item.append(consequences(problem.consequences));
    return item;
  }

  function consequences(lines) {
    const part = (tag, textContent) => Object.assign(document.createElement(tag), { textContent });
    const details = document.createElement("details");
    details.append(part("summary", `${translate("Other effects of the same cause")} (${lines.length})`), ...lines.map((text) => part("p", text)));
    return details;
  }

  function renderButton(problem, isInThisFile) {
    const { act, of } = problem.button;
    if (act === "files" || act === "law" || !isInThisFile) {
      const link = Object.assign(document.createElement("a"), { className: "btn btn-sm btn-quiet", textContent: translate(act === "law" ? ACTION_LABELS.law : ACTION_LABELS.files) });
      link.href = act === "law" ? draft : act === "files" || !/\.(bpmn|xml)$/i.test(problem.file) ? files : `?file=${encodeURIComponent(problem.file)}`;
      return link;
    }
    if (act === "connect") return renderStepPicker(problem);
    const fixButton = Object.assign(document.createElement("button"), { type: "button", className: "btn btn-sm btn-quiet", textContent: translate((act === "draw" && DRAW_LABELS[of[0]]) || ACTION_LABELS[act]) });
    fixButton.dataset.mend = of[0] ?? act;
    fixButton.addEventListener("click", (event) => mend(problem, event));
    return fixButton;
  }

  // Renders a form for choosing the other end of a new flow, which is drawn on submit.
  function renderStepPicker(problem) {
    const prompt = translate(DRAW_LABELS[problem.button.of[0]]);
    const steps = Object.assign(document.createElement("select"), { className: "form-select form-select-sm", required: true });
    steps.setAttribute("aria-label", prompt);
    steps.append(new Option(prompt, ""), ...mend.partners(problem.button).map(({ value, label }) => new Option(label, value, false, problem.deleted_flow?.includes(value))));
    const form = Object.assign(document.createElement("form"), { className: "finding-choice", hidden: steps.length < 2 });
    const fixButton = Object.assign(document.createElement("button"), { className: "btn btn-sm btn-quiet", textContent: translate("Draw a path") });
    fixButton.dataset.mend = problem.button.of[0];
    form.append(steps, fixButton);
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      mend(problem, event, steps.value);
    });
    return form;
  }

  function renderHint({ message, remedy }) {
    const item = Object.assign(document.createElement("li"), { className: "notice my-2" });
    const text = document.createElement("span");
    item.dataset.firstStep = "";
    text.append(Object.assign(document.createElement("strong"), { textContent: message }), ` ${remedy}`);
    item.append(text);
    return item;
  }

  function renderDeadline(text, stepId) {
    const item = Object.assign(document.createElement("li"), { className: "finding" });
    const step = mend && shapes.get(stepId);
    const remedy = Object.assign(document.createElement(step ? "button" : "a"), { className: "btn btn-sm btn-quiet", textContent: box.dataset[step ? "changeDeadline" : "seeImpact"] });
    if (step) remedy.addEventListener("click", () => modeler.get("eventBus").fire("step.edit", { element: step }));
    else remedy.href = draft;
    item.dataset.deadlineWarning = "";
    item.append(Object.assign(document.createElement("div"), { textContent: text }), remedy);
    return item;
  }

  // Counts a step's problems on its card in the whole process.
  function markCards(stepIds) {
    for (const card of container.querySelectorAll("[data-map-step]")) {
      card.querySelector(".finding-badge")?.remove();
      const number = stepIds.filter((id) => id === card.dataset.mapStep).length;
      if (number) card.append(Object.assign(document.createElement("span"), { className: "finding-badge", textContent: number, title: box.querySelector("[data-some]").textContent }));
    }
  }

  return ({ problems: findings, deadline, deadline_step: deadlineStep }, file, strays) => {
    const hints = findings.filter((finding) => finding.is_hint);
    const problems = [...importFindings(findings), ...findings.filter((finding) => !finding.is_hint)];
    for (const id of marked) for (const name of ["is-refused", "is-remarked"]) if (shapes.get(id)) canvas.removeMarker(id, name);
    overlays.remove({ type: "finding" });
    marked = [];
    stuck.draw(problems, file);
    for (const problem of problems) {
      const shape = problem.file === file ? shapes.get(problem.element_id) : undefined;
      if (!shape || shape === canvas.getRootElement()) continue;
      marked.push(shape.id);
      canvas.addMarker(shape.id, problem.refuses ? "is-refused" : "is-remarked");
      overlays.add(shape.id, "finding", { position: { top: -10, right: 12 }, html: badge(problem) });
    }
    const items = [...problems.map((problem) => renderFinding(problem, problem.file === file || !problem.file)), ...(deadline ? [renderDeadline(deadline, deadlineStep)] : []), ...strays];
    list.replaceChildren(...hints.map(renderHint), ...items);
    markCards([...marked, deadlineStep, ...strays.map(({ dataset }) => dataset.stray)]);
    const isBlocked = problems.some(({ refuses }) => refuses);
    count.textContent = String(items.length);
    box.dataset.problems = isBlocked ? "blocking" : items.length ? "warning" : hints.length ? "hint" : "none";
    // The list opens for a new problem. At first it covers the whole process only for one that blocks the draft.
    const isNew = shownCount === undefined ? isBlocked || container.dataset.view !== "whole" : items.length > shownCount;
    if (isNew || hints.length) box.open = true;
    if (!list.children.length) box.open = false;
    shownCount = items.length;
  };
}

function badge({ refuses, message }) {
  const mark = document.createElement("span");
  mark.className = refuses ? "finding-badge is-refusing" : "finding-badge";
  mark.textContent = "!";
  mark.title = message;
  return mark;
}
