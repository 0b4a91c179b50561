"""Validation rules for event sub-processes, links, conditions, compensation and transactions.

A `Rule` has a code, a message template, advice on how to fix the problem, and a severity, which is an error by default.
`clause` is the relevant section of the BPMN 2.0.2 standard. `only_warns` describes the case in which an error is
reported as a warning.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.problems import Rule, Severity

_WARNING: Final = Severity.WARNING

EVENT_SUB_PROCESS_START = Rule(
    "event_sub_process_start",
    "An event sub-process begins with one start event, but this one has {count}.",
    "Keep one start event; draw an event sub-process for each event.",
    clause="10.3.5",
    only_warns="where there are several start events",
)
EVENT_SUB_PROCESS_PLAIN = Rule(
    "event_sub_process_plain",
    "An event sub-process begins by its event alone, but this one has {what}.",
    "Remove it; draw an embedded sub-process if it is in the flow.",
    clause="10.3.5",
)
LINK_NAME_MISSING = Rule(
    "link_name_missing",
    "Expected a link to have a name, but this one has none.",
    "Give both halves of the link the same name.",
    clause="10.5.5",
)
LINK_DANGLING = Rule(
    "link_dangling",
    "Expected the other half of link `{name}` in the same scope, but there is none.",
    "Draw a throw event and a catch event with this name in the same process or sub-process.",
    clause="10.5.5",
)
LINK_DOUBLED = Rule(
    "link_doubled",
    "Expected one catch event for link `{name}` in its scope, but there are {count}.",
    "Keep one; several throw events may lead to it.",
    clause="10.5.5",
)
LINK_FLOW = Rule(
    "link_flow",
    "A link is a jump: nothing leads into its catch event or out of its throw event, but this one has flow {flow}.",
    "Remove the flow, or draw it without a link.",
    clause="10.5.4",
)
EVENT_CONDITION_MISSING = Rule(
    "event_condition_missing",
    "Expected a condition to wait for, but the event has none.",
    "Write a FEEL expression that becomes true.",
    clause="10.5.5",
)
COMPENSATION_HANDLER = Rule(
    "compensation_handler",
    "An association leads from a compensation boundary event to a compensation activity, but this one leads to {what}.",
    "Mark an activity of the same scope as compensation and draw an association to it.",
    clause="10.7.1",
    only_warns="where the event has no handler",
)
COMPENSATION_FLOW = Rule(
    "compensation_flow",
    "A compensation handler must be outside the normal flow, but this one has flow {flow}.",
    "Remove the flow; only an association leads from the boundary event to the compensation activity.",
    clause="10.7.1",
)
COMPENSATION_UNUSED = Rule(
    "compensation_unused",
    "The activity undoes something, but no boundary event leads to it: it is never done.",
    "Draw an association from a compensation boundary event to it, or remove it.",
    _WARNING,
    clause="10.7.1",
)
COMPENSATION_TARGET = Rule(
    "compensation_target",
    "What is to be undone is an activity of the same scope that can be undone, but `{activity}` {what}.",
    "Name an activity beside the event that has a compensation boundary event, or name none to undo all.",
    clause="10.7.2",
    only_warns="where the activity has nothing that undoes it",
)
COMPENSATION_SCOPE = Rule(
    "compensation_scope",
    "A compensation event sub-process belongs to a sub-process, but this one is in a process.",
    "Put it into the sub-process that it undoes.",
    clause="10.7.1",
)
COMPENSATION_DOUBLED = Rule(
    "compensation_doubled",
    "Expected one way to undo {host}, but there are {count}.",
    "Keep one boundary event with one activity, or the compensation event sub-process.",
    clause="10.7.1",
)
COMPENSATION_OF_HANDLER = Rule(
    "compensation_of_undoing",
    "Activity {host} is a compensation activity and cannot be compensated itself, but it has a compensation handler.",
    "Remove its compensation handler.",
    clause="10.7.1",
)
CANCEL_OUTSIDE = Rule(
    "cancel_outside",
    "A cancel event belongs to a transaction, but this one is elsewhere.",
    "Put it into a transaction (an end event) or on it (a boundary event), or use an error.",
    clause="10.5.5",
)
CANCEL_UNCAUGHT = Rule(
    "cancel_uncaught",
    "The transaction can be cancelled, but nothing on it says where it goes then.",
    "Attach a cancel boundary event to the transaction.",
    clause="10.3.5",
)
