// What the server's check finds: drawn on the shapes and listed; each entry has a button that opens the field or mends it.
import { stuckPaths } from "./stuck-path.js";

const WORDS = { field: "Open the field", mapping: "Open the field", change: "Choose another kind", remove: "Remove", draw: "Fix it", clean: "Fix it", mend: "Fix it", files: "Go to the files", law: "Cite the legal change" };
const DRAWN = { to: "Draw a line to …", from: "Draw a line from …", end: "Let it end here", ends: "Add an end event", start: "Add a start event", "way out": "End instead of looping", twin: "Merge the two", dissolve: "Remove", outcome: "Draw its path", gather: "Connect that path here too" };

/** Make `show(problems, file, deadline)`; without `mend` the draft can only be looked at, and there are no buttons. */
export function startFindings({ modeler, place, mend, draft, files }) {
  const [list, count] = ["[data-findings]", "[data-findings-count]"].map((name) => place.querySelector(name));
  const shapes = modeler.get("elementRegistry");
  const board = modeler.get("canvas");
  const overlays = modeler.get("overlays");
  const translate = modeler.get("translate");
  const stuck = stuckPaths(modeler);
  let marked = [];

  function line(problem, isHere) {
    const item = document.createElement("li");
    item.className = problem.refuses ? "finding is-refusing" : "finding";
    item.dataset.finding = problem.mark;
    const [text, message, remedy] = ["div", "strong", "span"].map((tag) => document.createElement(tag));
    message.textContent = problem.place ? `${problem.place}: ${problem.message}` : problem.message;
    remedy.textContent = problem.remedy;
    text.append(message, remedy);
    if (problem.cause) text.prepend(Object.assign(document.createElement("span"), { textContent: problem.cause }));
    item.append(text);
    if (mend) item.append(...[problem.button, isHere && problem.other].filter((one) => one && one.act !== "none").map((one) => button({ ...problem, button: one }, isHere)));
    if (problem.path) item.append(stuck.steps(problem.path, isHere));
    if (problem.consequences.length) item.append(consequences(problem.consequences));
    return item;
  }

  function consequences(lines) {
    const part = (tag, textContent) => Object.assign(document.createElement(tag), { textContent });
    const details = document.createElement("details");
    details.append(part("summary", `${translate("Other effects of the same cause")} (${lines.length})`), ...lines.map((text) => part("p", text)));
    return details;
  }

  function button(problem, isHere) {
    const { act, of } = problem.button;
    if (act === "files" || act === "law" || !isHere) {
      const link = Object.assign(document.createElement("a"), { className: "btn btn-sm btn-quiet", textContent: translate(act === "law" ? WORDS.law : WORDS.files) });
      link.href = act === "law" ? draft : act === "files" || !/\.(bpmn|xml)$/i.test(problem.file) ? files : `?file=${encodeURIComponent(problem.file)}`;
      return link;
    }
    if (act === "connect") return choice(problem);
    const made = Object.assign(document.createElement("button"), { type: "button", className: "btn btn-sm btn-quiet", textContent: translate((act === "draw" && DRAWN[of[0]]) || WORDS[act]) });
    made.dataset.mend = of[0] ?? act;
    made.addEventListener("click", (event) => mend(problem, event));
    return made;
  }

  // A line has two ends: the other one is chosen by its name, and nothing is drawn before the button is pressed.
  function choice(problem) {
    const words = translate(DRAWN[problem.button.of[0]]);
    const steps = Object.assign(document.createElement("select"), { className: "form-select form-select-sm", required: true, ariaLabel: words });
    steps.append(new Option(words, ""), ...mend.partners(problem.button).map(({ value, label }) => new Option(label, value, false, problem.deleted_flow?.includes(value))));
    const form = Object.assign(document.createElement("form"), { className: "finding-choice", hidden: steps.length < 2 });
    const made = Object.assign(document.createElement("button"), { className: "btn btn-sm btn-quiet", textContent: translate("Draw a path") });
    made.dataset.mend = problem.button.of[0];
    form.append(steps, made);
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      mend(problem, event, steps.value);
    });
    return form;
  }

  function hintLine({ message, remedy }) {
    const item = Object.assign(document.createElement("li"), { className: "notice my-2" });
    const text = document.createElement("span");
    item.dataset.firstStep = "";
    text.append(Object.assign(document.createElement("strong"), { textContent: message }), ` ${remedy}`);
    item.append(text);
    return item;
  }

  return (findings, file, deadline) => {
    const hints = findings.filter((finding) => finding.is_hint);
    const problems = findings.filter((finding) => !finding.is_hint);
    Object.assign(place.querySelector("[data-deadline-warning]"), { textContent: deadline, hidden: !deadline });
    for (const id of marked) for (const name of ["is-refused", "is-remarked"]) if (shapes.get(id)) board.removeMarker(id, name);
    overlays.remove({ type: "finding" });
    marked = [];
    stuck.draw(problems, file);
    const refusing = problems.filter(({ refuses }) => refuses).length;
    count.textContent = String(problems.length);
    count.hidden = hints.length > 0 && !problems.length;
    count.className = refusing ? "chip chip-late" : problems.length ? "chip chip-due" : "chip chip-done";
    for (const problem of problems) {
      const shape = problem.file === file ? shapes.get(problem.element_id) : undefined;
      if (!shape || shape === board.getRootElement()) continue;
      marked.push(shape.id);
      board.addMarker(shape.id, problem.refuses ? "is-refused" : "is-remarked");
      overlays.add(shape.id, "finding", { position: { top: -10, right: 12 }, html: badge(problem) });
    }
    if (!findings.length && !deadline) return void list.replaceChildren(Object.assign(document.createElement("li"), { textContent: translate("nothing to fix") }));
    list.replaceChildren(...hints.map(hintLine), ...problems.map((problem) => line(problem, problem.file === file || !problem.file)));
  };
}

function badge({ refuses, message }) {
  const mark = document.createElement("span");
  mark.className = refuses ? "finding-badge is-refusing" : "finding-badge";
  mark.textContent = "!";
  mark.title = message;
  return mark;
}
