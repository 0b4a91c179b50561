// The editor of diagrams: bpmn-js with our palette, our panel, words of the page's language, and the server's check.
import Modeler from "bpmn-js/lib/Modeler";
import { BpmnPropertiesPanelModule, BpmnPropertiesProviderModule, ZeebePropertiesProviderModule } from "bpmn-js-properties-panel";
import ZeebeBehaviors from "camunda-bpmn-js-behaviors/lib/camunda-cloud";
import zeebe from "zeebe-bpmn-moddle/resources/zeebe.json";
import { addTranslations } from "../viewer/names.js";
import { startStages } from "../viewer/stages.js";
import { thaiLabels } from "../viewer/thai-labels.js";
import { betweenModule } from "./between.js";
import { startComments } from "./comments.js";
import { markFixedSteps } from "./contract.js";
import { startFindings } from "./findings.js";
import { laneDrawingModule } from "./lane-drawing.js";
import { startLanes } from "./lanes.js";
import { mender } from "./mending.js";
import { paletteModule } from "./palette.js";
import { panelModule } from "./panel.js";
import { startPieces } from "./pieces.js";
import saanphaen from "./saanphaen.json";
import { startSaving } from "./saving.js";
import { startStepEdits } from "./step-edits.js";
import { thaiKeys } from "./thai-keys.js";
import { startTools } from "./tools.js";
import { tellUndone } from "./undone.js";
import { leftOf, openView, zoomTo } from "./view.js";
import { translateHeading, translateRest, untranslated, wordsModule } from "./words.js";

const place = document.querySelector("[data-editor]");
const settings = JSON.parse(place.dataset.settings);

async function start() {
  addTranslations(settings.translations);
  await Promise.all([document.fonts.load("13px Sarabun", "ก"), document.fonts.load("13px Sarabun", "A")]);
  translateRest(place.querySelector("[data-panel]"), settings.words);
  translateHeading(place.querySelector("[data-panel]"));
  const modeler = new Modeler({
    container: place.querySelector("[data-canvas]"),
    propertiesPanel: { parent: place.querySelector("[data-panel]"), feelLanguageContext: { builtins: settings.functions } },
    additionalModules: [
      BpmnPropertiesPanelModule,
      BpmnPropertiesProviderModule,
      ZeebePropertiesProviderModule,
      ZeebeBehaviors,
      thaiLabels,
      thaiKeys,
      paletteModule,
      betweenModule,
      laneDrawingModule,
      panelModule(settings),
      wordsModule(settings.words),
    ],
    durations: settings.durations,
    moddleExtensions: { zeebe, saanphaen },
    textRenderer: { defaultStyle: { fontFamily: "Sarabun, sans-serif", fontSize: 14 }, externalStyle: { fontSize: 13 } },
  });
  const { warnings } = await modeler.importXML(settings.xml);
  if (warnings.length) console.warn("the diagram was read with remarks", warnings);
  // These controls would cover shapes if they stayed on the canvas.
  place.querySelector("[data-dock]").append(place.querySelector(".djs-context-pad-parent"));
  const showStages = startStageButtons(modeler);
  showStages(settings.stages);
  openView(modeler);
  markFixedSteps(modeler, settings.contract);

  const { save, copy, meanwhile, edit, draft, files } = place.dataset;
  let mend;
  let saved = () => {};
  const showLanes = startLanes({ modeler, place, roles: settings.choices.roles, editable: settings.editable, shared: settings.shared, levels: settings.levels });
  showLanes(settings.lanes);
  if (settings.editable) {
    const { bring, again, ...saving } = startSaving({
      modeler,
      settings,
      addresses: { save, copy, meanwhile, edit },
      state: place.querySelector("[data-save-state]"),
      conflict: document.querySelector("#draft-conflict"),
      onChecked: ({ problems, deadline, known, lanes, stages }) => {
        showStages(stages);
        showLanes(lanes);
        show(problems, settings.file, deadline);
        place.querySelector("[data-step-list][open]")?.dispatchEvent(new Event("diagram-kept")); // the list beside it follows
        if (JSON.stringify(known) === JSON.stringify(settings.known)) return;
        Object.assign(settings.known, known); // a step was added or has another form: conditions may ask for that now
        modeler.get("eventBus").fire("propertiesPanel.providersChanged");
      },
    });
    ({ saved } = saving);
    startPieces(modeler, place, settings.pieces, bring);
    startStepEdits({ modeler, place, settings, saving });
    mend = mender(modeler, again);
    modeler.on("lanes.added", ({ lane }) => {
      mend({ button: { act: "field", at: lane.id, of: ["lane-role"] } });
      openView(modeler);
      if (modeler.get("canvas").viewbox().inner.height > modeler.get("canvas").viewbox().height) modeler.get("canvas").scrollToElement(lane);
    });
  }
  const show = startFindings({ modeler, place, mend, draft, files });
  show(settings.problems, settings.file, settings.deadline);
  startTools(modeler, place, settings.file);
  startComments({ modeler, place, dialog: document.querySelector("#draft-comments"), saved });
  tellUndone(modeler, place.querySelector("[data-undone]"), settings.file);
  const rest = () => void place.toggleAttribute("data-idle", !modeler.get("selection").get().length); // the findings have the panel's room
  modeler.on("selection.changed", rest);
  rest();
  const wanted = settings.problems.find(({ mark }) => mark === settings.finding);
  choose(modeler, modeler.get("elementRegistry").get(wanted?.button.at ?? settings.step), () => wanted && openFinding(place, wanted, mend));
  place.dataset.state = "ready";
  window.saanphaenEditor = { modeler, untranslated, mend };
}

/** Return a function that replaces the stage buttons with those that the server has rendered. */
function startStageButtons(modeler) {
  const buttons = place.querySelector("[data-stages]");
  const stages = startStages(modeler, buttons, { fades: false, left: () => leftOf(modeler.get("canvas")) });
  place.querySelector("[data-editor-act=fit]").addEventListener("click", stages.leave);
  let shown;
  return (html) => {
    if (html === shown) return;
    buttons.innerHTML = shown = html;
    stages.mark();
  };
}

// Whoever comes back from the form or table of a step finds it chosen; the panel listens once it is laid out.
function choose(modeler, step, then) {
  if (!step || step === modeler.get("canvas").getRootElement()) return void then();
  zoomTo(modeler, step);
  modeler.get("eventBus").once("propertiesPanel.layoutChanged", () =>
    queueMicrotask(() => {
      modeler.get("selection").select(step);
      then();
    }),
  );
}

// Whoever comes to mend a finding has its field open; what its button would change at once waits for a click.
function openFinding(place, problem, mend) {
  const line = place.querySelector(`[data-finding="${problem.mark}"]`);
  line.classList.add("is-wanted");
  line.scrollIntoView({ block: "nearest" });
  if (mend && ["field", "mapping"].includes(problem.button.act)) mend(problem);
  else line.querySelector("button, a")?.focus();
}

start().catch((error) => {
  place.dataset.state = "failed";
  place.querySelector("[data-editor-failed]").hidden = false;
  console.error("the editor could not be started", error);
});
