"""Validation rules for how elements and flows are connected, and which elements tokens can reach.

A `Rule` has a code, a message template, advice on how to fix the problem, and a severity, which is an error by default.
`clause` is the relevant section of the BPMN 2.0.2 standard. `only_warns` describes the case in which an error is
reported as a warning. In the messages, a "run" is a process instance.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.problems import Rule, Severity

_WARNING: Final = Severity.WARNING

NO_START = Rule(
    "no_start",
    "Expected a start, but nothing in {scope} can begin.",
    "Draw a start event.",
    clause="10.5.2",
)
SUB_PROCESS_EMPTY = Rule(
    "sub_process_empty",
    "Nothing is drawn inside {scope}: it is over as soon as it begins.",
    "Draw what is done there, or make it a task.",
    _WARNING,
    clause="10.3.5",
)
SEVERAL_STARTS = Rule(
    "several_starts",
    "Expected one plain start event in {scope}, but there are {count}.",
    "Keep one and branch after it with a gateway.",
    clause="10.5.2",
)
SEVERAL_PLAIN_STARTS = Rule(
    "several_plain_starts",
    "A run begins at all plain start events at once, unless whoever starts it names one: {starts}.",
    "Keep one and branch after it with a gateway, if a run never begins at one alone.",
    _WARNING,
    clause="10.5.2",
)
INSTANTIATE = Rule(
    "instantiate",
    "A `{kind}` that starts a process is at its beginning and only receives, but this one has {what}.",
    "Draw a message start event before it, and let it wait as any other.",
    clause="13.2",
)
INSTANTIATE_EVENT = Rule(
    "instantiate_event",
    "A gateway of type {type} starts a process by {events}, but {target} waits for something else.",
    "Draw a start event for it.",
    clause="10.6.6",
)
PARALLEL_EVENT_GATEWAY = Rule(
    "parallel_event_gateway",
    "Only an event-based gateway that starts a process may be of type Parallel.",
    "Use a parallel gateway followed by the events.",
    clause="10.6.6",
)
AD_HOC_CONTENT = Rule(
    "ad_hoc_content",
    "The activities of an ad-hoc sub-process start when they are chosen: it has no start and no end, but here is "
    "{kind}.",
    "Remove the event, or use an embedded sub-process.",
    clause="10.3.5",
)
AD_HOC_END = Rule(
    "ad_hoc_end",
    "An ad-hoc sub-process has no end event: here this one works as it does anywhere, for what has led to it.",
    "Remove the event, or use an embedded sub-process.",
    _WARNING,
    clause="10.3.5",
)
AD_HOC_EMPTY = Rule(
    "ad_hoc_empty",
    "Expected something that can be chosen in the ad-hoc sub-process, but there is nothing without a flow into it.",
    "Draw the activities that may be done.",
    clause="10.3.5",
    only_warns="where the sub-process is empty",
)
NO_END = Rule(
    "no_end",
    "There is a start event in {scope}, but no end event, as the standard asks.",
    "Draw an end event where the work is done.",
    _WARNING,
    clause="10.5.3",
)
GATEWAY_IDLE = Rule(
    "gateway_idle",
    "A gateway merges or splits, but this one has one flow in and one out.",
    "Remove it, or draw the other path.",
    _WARNING,
    clause="10.6",
)
GATEWAY_DIRECTION = Rule(
    "gateway_direction",
    "The gateway says that it is {direction}, but it has {incoming} flows in and {outgoing} out; the flows count.",
    "Draw the flows as the gateway says, or remove what it says (in the file: `gatewayDirection`).",
    _WARNING,
    clause="10.6",
)
IMPLICIT_START = Rule(
    "implicit_start",
    "Nothing leads here, so the element begins together with {scope}.",
    "Connect it, or draw a start event before it if that is intended.",
    _WARNING,
    clause="10.5.2",
)
START_WITH_INCOMING = Rule(
    "start_with_incoming",
    "A start event has no incoming flow, but this one has {flow}.",
    "Lead the flow to the element after the start event.",
    clause="10.5.2",
)
START_PASSED = Rule(
    "start_passed",
    "A start event has no incoming flow, but this one has {flow}: what comes along it passes the event.",
    "Lead the flow to the element after the start event.",
    _WARNING,
    clause="10.5.2",
)
END_WITH_OUTGOING = Rule(
    "end_with_outgoing",
    "An end event has no outgoing flow, but this one has {flow}.",
    "Use an intermediate event, or remove the flow.",
    clause="10.5.3",
)
BOUNDARY_WITH_INCOMING = Rule(
    "boundary_with_incoming",
    "A boundary event has no incoming flow, but this one has {flow}.",
    "Lead the flow to the activity.",
    clause="10.5.4",
)
EVENT_WITHOUT_OUTGOING = Rule(
    "event_without_outgoing",
    "Nothing follows this `{kind}`, so the work stops here.",
    "Connect it to the next step, or to an end event if the work is done.",
    _WARNING,
    clause="10.5.4",
)
PATH_WITHOUT_END = Rule(
    "way_stops",
    "Expected a flow out of this step, but there is none: the path stops here without an end.",
    "Draw the flow to what comes next, or an end event if the work is done here.",
    _WARNING,
    clause="10.5.3",
)
BOUNDARY_HOST = Rule(
    "boundary_host",
    "A boundary event is attached to an activity of its scope, but this one is attached to {host}.",
    "Attach it to a task, sub-process or call activity beside it.",
    clause="10.5.4",
)
FLOW_CROSSES = Rule(
    "flow_crosses",
    "A sequence flow stays in its scope, but this one goes from {source} to {target}.",
    "End the flow at the border; leave a sub-process through its own outgoing flow or a boundary event.",
    clause="7.6.1",
)
UNREACHABLE = Rule(
    "unreachable",
    "No token can ever reach this element.",
    "Connect it or remove it.",
    _WARNING,
)
CANNOT_END = Rule(
    "cannot_end",
    "A token here can never reach an end: {elements}.",
    "Draw a way out of the loop.",
    _WARNING,
)
JOIN_NEVER_FIRES = Rule(
    "join_never_fires",
    "This parallel gateway waits for flows that cannot all come: {flows}.",
    "Join alternatives with an exclusive gateway, or with an inclusive gateway if several can be taken together.",
    _WARNING,
    clause="13.4.1",
)
STUCK_IN_OTHER_PROCESS = Rule(
    "stuck_in_other_process",
    "On a path through this step, process `{process}` gets stuck at `{name}`.",
    "Correct that step of the other process first, or remove the choice that leads there.",
)
DECISION_BREAKS_PROCESS = Rule(
    "decision_breaks_process",
    "Process `{process}` uses this decision, and would then fail at `{name}`.",
    "Change the decision in a draft of that process, which explains the problem and lets you correct both.",
)
DECISION_WITHOUT_PROCESS = Rule(
    "decision_without_process",
    "Process `{process}` uses its own copy of this decision, so changing the decision alone would have no effect.",
    "Change the decision in a draft of that process, or deploy it together with the files of that process.",
)
CONDITION_MISSING = Rule(
    "condition_missing",
    "Every flow out of a gateway that decides has a condition or is its default, but {flow} has none.",
    "Write a condition, or make the flow the default.",
    clause="10.6.2",
)
CONDITION_IGNORED = Rule(
    "condition_ignored",
    "A `{kind}` does not evaluate conditions: that of {flow} is ignored.",
    "Remove the condition, or decide with an exclusive or inclusive gateway.",
    _WARNING,
    clause="8.4.13",
)
CONDITION_NOT_ALLOWED = Rule(
    "condition_not_allowed",
    "A flow out of `{kind}` has no condition, but this one has.",
    "Remove the condition, or decide with an exclusive or inclusive gateway.",
    clause="8.4.13",
)
ACTIVATION_MISSING = Rule(
    "activation_missing",
    "A complex gateway where flows meet waits for its activation condition, but this one has none.",
    "Write an activation condition, for example = activationCount >= 2, or use another gateway.",
    clause="10.6.5",
)
CASE_MISSING = Rule(
    "case_missing",
    "No condition holds where {case}: the process stops here then, with an incident.",
    "Make one flow the default, or write a condition for this case.",
    _WARNING,
    clause="13.4.2",
)
DEFAULT_MISSING = Rule(
    "default_missing",
    "If no condition holds, the process stops here with an incident.",
    "Make one flow the default.",
    _WARNING,
    clause="13.4.2",
)
DEFAULT_NOT_OUTGOING = Rule(
    "default_not_outgoing",
    "A default is one of the element's own outgoing flows, but {flow} is not.",
    "Choose the default again.",
    clause="8.4.13",
)
DEFAULT_NOT_ALLOWED = Rule(
    "default_not_allowed",
    "`{kind}` has no default flow, but this one names {flow}.",
    "Remove the default.",
    _WARNING,
    clause="8.4.13",
)
EVENT_GATEWAY_SUCCESSOR = Rule(
    "event_gateway_successor",
    "An event-based gateway leads to message, timer or signal catch events or receive tasks, but {target} is not one.",
    "Put a catch event directly after the gateway.",
    clause="10.6.6",
)
EVENT_GATEWAY_SHARED = Rule(
    "event_gateway_shared",
    "What follows an event-based gateway has only that one incoming flow, but {target} has more.",
    "Draw a second event.",
    _WARNING,
    clause="10.6.6",
)
EVENT_GATEWAY_SINGLE_EVENT = Rule(
    "event_gateway_one",
    "An event-based gateway chooses between two events at least, but this one waits for its only one.",
    "Add an event or replace the gateway by the event.",
    _WARNING,
    clause="10.6.6",
)
EVENT_GATEWAY_FEW = Rule(
    "event_gateway_few",
    "An event-based gateway chooses between two events at least, but this one has {count}.",
    "Add an event or replace the gateway by the event.",
    clause="10.6.6",
)
EVENT_GATEWAY_MIXED = Rule(
    "event_gateway_mixed",
    "An event-based gateway leads to message events or to receive tasks, but this one has both.",
    "Use message catch events only.",
    _WARNING,
    clause="10.6.6",
)
EVENT_GATEWAY_PLAIN = Rule(
    "event_gateway_plain",
    "A receive task after an event-based gateway only receives, but {target} has {what}.",
    "Use a message catch event; put a timer beside it after the gateway, or repeat in a sub-process around both.",
    clause="10.6.6",
)
