// The diagram editor: bpmn-js with a custom palette and properties panel, translations and server-side
// validation.
import Modeler from "bpmn-js/lib/Modeler";
import { BpmnPropertiesPanelModule, BpmnPropertiesProviderModule, ZeebePropertiesProviderModule } from "bpmn-js-properties-panel";
import ZeebeBehaviors from "camunda-bpmn-js-behaviors/lib/camunda-cloud";
import zeebe from "zeebe-bpmn-moddle/resources/zeebe.json";
import "../compat/sets.js";
import { completeStyles } from "../compat/styles.js";
import { addTranslations } from "../viewer/names.js";
import { readingModule } from "../viewer/reading.js";
import { thaiLabels } from "../viewer/thai-labels.js";
import { betweenModule } from "./between.js";
import { startComments } from "./comments.js";
import { markFixedSteps } from "./contract.js";
import { startFindings } from "./findings.js";
import { watchImports } from "./import-findings.js";
import { laneDrawingModule } from "./lane-drawing.js";
import { keepLaneNamesInView } from "./lane-names.js";
import { startLanes } from "./lanes.js";
import { createFixer } from "./mending.js";
import { paletteModule } from "./palette.js";
import { panelModule } from "./panel.js";
import { startPieces } from "./pieces.js";
import saanphaen from "./saanphaen.json";
import { startSaving } from "./saving.js";
import { startStepTools } from "./step-buttons.js";
import { startStepEdits } from "./step-edits.js";
import { thaiKeys } from "./thai-keys.js";
import { startTools } from "./tools.js";
import { startUndoMessages } from "./undone.js";
import { keepUndrawnShapes } from "./undrawn-shapes.js";
import { openView, showShape, zoomTo } from "./view.js";
import { startViews } from "./views.js";
import { translateHeading, translateLibraryTexts, untranslated, wordsModule } from "./words.js";

const container = document.querySelector("[data-editor]");
const settings = JSON.parse(container.dataset.settings);

async function start() {
  addTranslations(settings.translations);
  await completeStyles();
  await Promise.all([document.fonts.load("13px Sarabun", "ก"), document.fonts.load("13px Sarabun", "A")]);
  translateLibraryTexts(container.querySelector("[data-panel]"), settings.words);
  translateHeading(container.querySelector("[data-panel]"));
  const modeler = new Modeler({
    container: container.querySelector("[data-canvas]"),
    propertiesPanel: { parent: container.querySelector("[data-panel]"), feelLanguageContext: { builtins: settings.functions } },
    additionalModules: [
      BpmnPropertiesPanelModule,
      BpmnPropertiesProviderModule,
      ZeebePropertiesProviderModule,
      ZeebeBehaviors,
      readingModule,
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
  keepUndrawnShapes(modeler);
  const imports = watchImports(modeler, settings.file);
  await modeler.importXML(settings.xml);
  await imports.isWhole(); // so that the first list of findings is complete
  // These controls would cover shapes if they stayed on the canvas.
  container.querySelector("[data-dock]").prepend(container.querySelector(".djs-context-pad-parent"));
  const views = startViews(modeler, container);
  const showMap = startMap(modeler);
  views.showStages(settings.stages);
  views.open();
  keepLaneNamesInView(modeler);
  markFixedSteps(modeler, settings.contract);

  const { save, copy, meanwhile, edit, draft, files } = container.dataset;
  let mend;
  let saved = () => {};
  let resume = () => {};
  const showLanes = startLanes({ modeler, place: container, roles: settings.choices.roles, editable: settings.editable, shared: settings.shared, levels: settings.levels });
  if (settings.editable) {
    const { bring: addForms, again: saveAgain, ...saving } = startSaving({
      modeler,
      settings,
      addresses: { save, copy, meanwhile, edit },
      state: container.querySelector("[data-save-state]"),
      isWhole: imports.isWhole,
      conflict: document.querySelector("#draft-conflict"),
      onChecked: (checked) => {
        const { known, lanes, stages, whole } = checked;
        views.showStages(stages);
        showMap(whole);
        showFindings(checked, settings.file, showLanes(lanes));
        if (JSON.stringify(known) === JSON.stringify(settings.known)) return;
        Object.assign(settings.known, known); // the variables available to conditions have changed
        modeler.get("eventBus").fire("propertiesPanel.providersChanged");
      },
    });
    ({ saved, resume } = saving);
    startPieces(modeler, container, settings.pieces, addForms);
    startStepEdits({ modeler, place: container, settings, saving });
    mend = createFixer(modeler, saveAgain);
    modeler.on("lanes.added", ({ lane }) => {
      mend({ button: { act: "field", at: lane.id, of: ["lane-role"] } });
      openView(modeler);
      if (modeler.get("canvas").viewbox().inner.height > modeler.get("canvas").viewbox().height) modeler.get("canvas").scrollToElement(lane);
    });
  } else startStepTools(modeler, () => ({}));
  const showFindings = startFindings({ modeler, place: container, mend, draft, files, importFindings: imports.findings });
  showFindings(settings, settings.file, showLanes(settings.lanes));
  await resume();
  startTools(modeler, container, settings.file);
  startComments({ modeler, place: container, dialog: document.querySelector("#draft-comments"), saved });
  startUndoMessages(modeler, container.querySelector("[data-undone]"), settings.file);
  const updateIdleState = () => void container.toggleAttribute("data-idle", !modeler.get("selection").get().length); // findings then fill the panel
  modeler.on("selection.changed", updateIdleState);
  updateIdleState();
  const requestedFinding = settings.problems.find(({ mark }) => mark === settings.finding);
  selectStep(modeler, modeler.get("elementRegistry").get(requestedFinding?.button.at ?? (container.dataset.view === "whole" ? "" : settings.step)), () => requestedFinding && openFinding(container, requestedFinding, mend));
  container.dataset.state = "ready";
  window.saanphaenEditor = { modeler, untranslated, mend };
}

/** Start the whole process, and return a function that replaces it. A step without a dialog is shown in the diagram. */
function startMap(modeler) {
  const map = container.querySelector("[data-map]");
  map.addEventListener("click", ({ target }) => {
    const element = modeler.get("elementRegistry").get(target.closest("[data-open-step]")?.dataset.openStep ?? "");
    if (!element || modeler.get("eventBus").fire("map.step", { element }) === false) return;
    showShape(modeler, element.id);
    modeler.get("canvas").focus();
  });
  return (html) => void (map.innerHTML = html);
}

// Selects a step, for example on return from its form or table. The panel reacts only after its first layout.
function selectStep(modeler, step, onSelected) {
  if (!step || step === modeler.get("canvas").getRootElement()) return void onSelected();
  zoomTo(modeler, step);
  modeler.get("eventBus").once("propertiesPanel.layoutChanged", () =>
    queueMicrotask(() => {
      modeler.get("selection").select(step);
      onSelected();
    }),
  );
}

// Highlights a finding and opens its field. A fix that would change the diagram only has its button focused.
function openFinding(container, problem, mend) {
  container.querySelector("[data-problems]").open = true;
  const listItem = container.querySelector(`[data-finding="${problem.mark}"]`);
  listItem.classList.add("is-wanted");
  listItem.scrollIntoView({ block: "nearest" });
  if (mend && ["field", "mapping"].includes(problem.button.act)) mend(problem);
  else listItem.querySelector("button, a")?.focus();
}

start().catch((error) => {
  container.dataset.state = "failed";
  container.querySelector("[data-editor-failed]").hidden = false;
  console.error("the editor could not be started", error);
});
