// The palette, limited to common elements that the engine supports.
import { getBusinessObject } from "bpmn-js/lib/util/ModelUtil";

const TOOLS = [
  ["hand-tool", "bpmn-icon-hand-tool", "Activate hand tool", (tools, event) => tools.handTool.activateHand(event)],
  ["lasso-tool", "bpmn-icon-lasso-tool", "Activate lasso tool", (tools, event) => tools.lassoTool.activateSelection(event)],
  ["space-tool", "bpmn-icon-space-tool", "Activate create/remove space tool", (tools, event) => tools.spaceTool.activateSelection(event)],
  ["connect", "bpmn-icon-connection-multi", "Activate global connect tool", (tools, event) => tools.globalConnect.start(event)],
];
const SHAPES = [
  ["start", "event", "bpmn-icon-start-event-none", "Start event", { type: "bpmn:StartEvent" }],
  ["end", "event", "bpmn-icon-end-event-none", "End event", { type: "bpmn:EndEvent" }],
  ["timer", "event", "bpmn-icon-intermediate-event-catch-timer", "Timer intermediate catch event", { type: "bpmn:IntermediateCatchEvent", eventDefinitionType: "bpmn:TimerEventDefinition" }],
  ["user-task", "activity", "bpmn-icon-user-task", "User task", { type: "bpmn:UserTask" }],
  ["service-task", "activity", "bpmn-icon-service-task", "Service task", { type: "bpmn:ServiceTask" }],
  ["call", "activity", "bpmn-icon-call-activity", "Call activity", { type: "bpmn:CallActivity" }],
  ["sub-process", "activity", "bpmn-icon-subprocess-expanded", "Sub-process (expanded)", { type: "bpmn:SubProcess", isExpanded: true }],
  ["exclusive", "gateway", "bpmn-icon-gateway-xor", "Exclusive gateway", { type: "bpmn:ExclusiveGateway" }],
  ["parallel", "gateway", "bpmn-icon-gateway-parallel", "Parallel gateway", { type: "bpmn:ParallelGateway" }],
];

function PaletteProvider(palette, create, elementFactory, spaceTool, lassoTool, handTool, globalConnect, laneDrawing, translate) {
  const tools = { spaceTool, lassoTool, handTool, globalConnect };
  this.getPaletteEntries = () => {
    const entries = {};
    for (const [id, className, title, click] of TOOLS) {
      entries[id] = { group: "tools", className, title: translate(title), action: { click: (event) => click(tools, event) } };
    }
    entries.separator = { group: "tools", separator: true };
    for (const [id, group, className, title, attributes] of SHAPES) {
      const begin = (event) => create.start(event, elementFactory.createShape({ ...attributes }));
      entries[`create.${id}`] = { group, className, title: translate(title), action: { dragstart: begin, click: begin } };
    }
    entries["create.lane"] = { group: "lanes", className: "bpmn-icon-participant", title: translate("Add a lane"), action: { click: laneDrawing.add } };
    return entries;
  };
  palette.registerProvider(this);
}
PaletteProvider.$inject = ["palette", "create", "elementFactory", "spaceTool", "lassoTool", "handTool", "globalConnect", "laneDrawing", "translate"];

// Entries that the engine does not support are removed from the replace menu.
const UNSUPPORTED = /data-store|participant-multiplicity|choreography/;
const IN_EVENT_SUB_PROCESS = /(error|escalation|compensation)-start$/;

function SupportedEntriesFilter(popupMenu) {
  const isSupported = ({ parent }, id) => !UNSUPPORTED.test(id) && (!IN_EVENT_SUB_PROCESS.test(id) || getBusinessObject(parent)?.get("triggeredByEvent"));
  const filterEntries = (target) => (entries) => Object.fromEntries(Object.entries(entries).filter(([id]) => isSupported(target, id)));
  this.getPopupMenuEntries = filterEntries;
  this.getPopupMenuHeaderEntries = filterEntries;
  popupMenu.registerProvider("bpmn-replace", 100, this);
}
SupportedEntriesFilter.$inject = ["popupMenu"];

export const paletteModule = {
  __init__: ["onlyWhatRuns"],
  paletteProvider: ["type", PaletteProvider],
  onlyWhatRuns: ["type", SupportedEntriesFilter],
};
