"""The rules for problems that the BPMN reader itself detects: unreadable files and inconsistent files.

A `Rule` has a code, a message template, advice on how to fix the problem, and a severity, which is an error by default.
`clause` is the relevant section of the BPMN 2.0.2 standard.
"""

from __future__ import annotations

from dataclasses import replace

from saanphaen.engine.errors import DeploymentRejected
from saanphaen.engine.problems import Problem, Rule, Severity


class UnreadableXml(DeploymentRejected):
    """Expected BPMN 2.0 XML within the limits, but the file cannot be read as such."""

    code = "unreadable_xml"


_IN_NON_EXECUTED_PARTS = "in parts that are not executed"

TOO_LARGE = Rule(
    "file_too_large",
    "Expected at most {limit} bytes, but the file has {size}.",
    "Split the process into several, called by call activities, or raise the limit.",
)
WRONG_ENCODING = Rule(
    "wrong_encoding",
    "Expected text in UTF-8 or UTF-16, but the file declares or contains {encoding}.",
    "Save the file as UTF-8.",
)
DOCTYPE = Rule(
    "doctype",
    "Expected plain XML, but the file has a document type declaration (DOCTYPE).",
    "Remove the DOCTYPE and every entity; BPMN needs none.",
)
MALFORMED = Rule(
    "malformed_xml",
    "Expected well-formed XML, but reading stops at line {at_line}, column {column}: {reason}.",
    "Fix that part, or save the file again with the modeler that drew it.",
)
NOT_BPMN = Rule(
    "not_bpmn",
    "Expected BPMN 2.0 `definitions`, but the file begins with `{tag}`.",
    "Export the diagram from its modeler as a .bpmn file (BPMN 2.0 XML).",
)
TOO_MANY_ELEMENTS = Rule(
    "too_many_elements",
    "Expected at most {limit} elements, but the file has {size}.",
    "Split the process into several, called by call activities, or raise the limit.",
)
TOO_DEEP = Rule(
    "too_deep",
    "Expected XML nested at most {limit} deep, but the file is deeper.",
    "Move inner sub-processes into processes of their own, called by call activities.",
)
TOO_MANY_ATTRIBUTES = Rule(
    "too_many_attributes",
    "Expected at most {limit} attributes on an element, but `{tag}` has {size}.",
    "Remove the attributes that the modeler did not write.",
)
TEXT_TOO_LONG = Rule(
    "text_too_long",
    "Expected at most {limit} characters in a text or attribute, but `{tag}` has {size}.",
    "Shorten the text, or keep it in a document beside the process.",
)
NAME_TOO_LONG = Rule(
    "name_too_long",
    "Expected a {attribute} of at most {limit} characters, but this one has {size}.",
    "Shorten it; the rest belongs in the documentation.",
)
DUPLICATE_ID = Rule(
    "duplicate_id",
    "Expected every id once in a file, but `{id}` appears {count} times.",
    "Give each element an id of its own.",
    clause="8.3.1",
    only_warns=_IN_NON_EXECUTED_PARTS,
)
MISSING_ID = Rule(
    "missing_id",
    "Expected an id, but this `{tag}` has none.",
    "Give the element an id. Running instances and the history refer to it by its id.",
    clause="8.3.1",
    only_warns=_IN_NON_EXECUTED_PARTS,
)
BAD_ATTRIBUTE = Rule(
    "bad_attribute",
    "Expected {expected} in `{attribute}`, but it holds `{value}`.",
    "Write {expected}.",
    clause="15.3",
    only_warns=_IN_NON_EXECUTED_PARTS,
)
DANGLING_REFERENCE = Rule(
    "dangling_reference",
    "Expected `{reference}` in `{attribute}` to be in the file, but nothing there has this id.",
    "Draw the connection again, or remove the reference.",
    clause="8.3.1",
    only_warns=_IN_NON_EXECUTED_PARTS,
)
EMPTY_REFERENCE = Rule(
    "empty_reference",
    "Expected `{attribute}` to refer to an element in the file, but it is empty.",
    "Draw the connection again, or remove the reference.",
    clause="8.3.1",
    only_warns=_IN_NON_EXECUTED_PARTS,
)
FLOW_BETWEEN_POOLS = Rule(
    "flow_between_pools",
    "A sequence flow stays in one pool, but this one goes from {source} to {target}.",
    "Draw a message flow from pool to pool.",
    clause="7.6.1",
)
LANE_REFERENCE = Rule(
    "lane_reference",
    "Lane `{lane}` names `{reference}`, which is not an element of its process.",
    "Move the element into the lane again, or remove the reference.",
    Severity.WARNING,
    clause="10.8",
)
FLOW_MISMATCH = Rule(
    "flow_mismatch",
    "Expected flow `{flow}` to be {direction} here, but it connects `{source}` with `{target}`.",
    "Draw the flow again; the element and the flow contradict each other.",
    Severity.WARNING,
    clause="8.4.13",
)
DOUBLED_SETTING = Rule(
    "doubled_setting",
    "Expected `{setting}` once, but the element has it more than once.",
    "Keep one of them.",
    only_warns=_IN_NON_EXECUTED_PARTS,
)
LANE_TWICE = Rule(
    "lane_twice",
    "`{reference}` is in lane `{lane}` and also in another lane.",
    "Keep the element in one lane only. The engine uses the last lane that lists it.",
    Severity.WARNING,
    clause="10.8",
)
MESSAGE_FLOW_INSIDE = Rule(
    "message_flow_inside",
    "A message flow connects two pools, but both ends of this one are in {pool}.",
    "Draw a sequence flow, or use a signal.",
    Severity.WARNING,
    clause="7.6.2",
)
MESSAGE_FLOW_END = Rule(
    "message_flow_end",
    "A message flow must lead from a sender to a receiver, but {reference} is a `{kind}`.",
    "Draw it from a pool, an activity or a throwing event to a pool, an activity or a catching event.",
    Severity.WARNING,
    clause="7.6.2",
)
ASSUMED_CONDITION = Rule(
    "assumed_condition",
    "Flow {flow} has no condition. An inclusive gateway always takes it; an exclusive one, if no other flow applies.",
    "Write a condition, or make the flow the default.",
    Severity.WARNING,
    clause="10.6.2",
)
DEFAULT_WITH_CONDITION = Rule(
    "default_with_condition",
    "The condition of {flow} is ignored, because it is a default flow.",
    "Remove the condition or choose another default.",
    Severity.WARNING,
    clause="8.4.13",
)
NAMED_BY_ID = Rule(
    "named_by_id",
    "The {kind} has no job type or message name, so workers and messages find it by its id.",
    "Set the job type or the message name.",
    Severity.WARNING,
)
WITHOUT_EFFECT = Rule(
    "setting_without_effect",
    "`{name}` has no effect in this engine.",
    "No change is needed unless the process relies on this setting.",
    Severity.WARNING,
)
LOST_ASSIGNMENT = Rule(
    "lost_assignment",
    "`{name}` restricts who may do this task, but the engine cannot evaluate it.",
    "Replace it with the role that does the task (in the file: `zeebe:assignmentDefinition`).",
    only_warns=_IN_NON_EXECUTED_PARTS,
)
CONFLICTING_VENDOR_SETTING = Rule(
    "said_otherwise",
    "`{name}` sets a different value for another engine. This engine uses `{setting}`.",
    "Give both settings the same value, unless the engines should behave differently.",
    Severity.WARNING,
)
NOT_DRAWN = Rule(
    "not_drawn",
    "Expected a drawing of the whole process, but it omits {count} of the elements that run: {elements}.",
    "Draw these elements, or remove the drawing from the file so that a new one is generated.",
    Severity.WARNING,
)
ERROR_NON_INTERRUPTING = Rule(
    "error_non_interrupting",
    "An error or a cancellation always interrupts, though this event is drawn as non-interrupting.",
    "Make it interrupting, or use an escalation.",
    Severity.WARNING,
    clause="10.5.4",
)
ASSUMED_EXECUTABLE = Rule(
    "assumed_executable",
    "Process {process} does not state whether it is executable. It runs, as in the engine that it was drawn for.",
    "State whether the process runs or is only a drawing (`isExecutable` in the file).",
    Severity.WARNING,
    clause="10.2",
)


def downgrade_for_non_executed_part(problem: Problem) -> Problem:
    """Turn a problem into a warning if its rule allows that in a part of the file that is not executed."""
    return replace(problem, severity=Severity.WARNING) if problem.rule in _DOWNGRADABLE_CODES else problem


READER_RULES = (
    TOO_LARGE,
    WRONG_ENCODING,
    DOCTYPE,
    MALFORMED,
    NOT_BPMN,
    TOO_MANY_ELEMENTS,
    TOO_DEEP,
    TOO_MANY_ATTRIBUTES,
    TEXT_TOO_LONG,
    NAME_TOO_LONG,
    DUPLICATE_ID,
    MISSING_ID,
    BAD_ATTRIBUTE,
    DANGLING_REFERENCE,
    EMPTY_REFERENCE,
    FLOW_BETWEEN_POOLS,
    LANE_REFERENCE,
    FLOW_MISMATCH,
    DOUBLED_SETTING,
    LANE_TWICE,
    MESSAGE_FLOW_INSIDE,
    MESSAGE_FLOW_END,
    ASSUMED_CONDITION,
    DEFAULT_WITH_CONDITION,
    NAMED_BY_ID,
    WITHOUT_EFFECT,
    LOST_ASSIGNMENT,
    CONFLICTING_VENDOR_SETTING,
    ASSUMED_EXECUTABLE,
    ERROR_NON_INTERRUPTING,
    NOT_DRAWN,
)
_DOWNGRADABLE_CODES = frozenset(rule.code for rule in READER_RULES if rule.only_warns == _IN_NON_EXECUTED_PARTS)
