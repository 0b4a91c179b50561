"""The typed, immutable model of a parsed BPMN file. It describes the XML's meaning, not its execution.

Settings that BPMN leaves open use the `zeebe:` extensions of Camunda 8. A binding says which version of a process,
decision or form is used. A bundle is the set of files that are deployed together. Every `line` field is a line number
in the XML file.

Everything in the file is either in the model or in `Definitions.unread`, so nothing is dropped silently. As in Camunda
8, a text that starts with `=` is a FEEL expression (stored without the `=` in `Expression.text`), and any other text is
a literal.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from saanphaen.engine.problems import Problem


class ElementKind(StrEnum):
    """The type of an activity, event or gateway. Each value is the BPMN tag without its namespace."""

    START_EVENT = "startEvent"
    END_EVENT = "endEvent"
    INTERMEDIATE_CATCH_EVENT = "intermediateCatchEvent"
    INTERMEDIATE_THROW_EVENT = "intermediateThrowEvent"
    BOUNDARY_EVENT = "boundaryEvent"
    TASK = "task"
    USER_TASK = "userTask"
    MANUAL_TASK = "manualTask"
    SERVICE_TASK = "serviceTask"
    SCRIPT_TASK = "scriptTask"
    SEND_TASK = "sendTask"
    RECEIVE_TASK = "receiveTask"
    BUSINESS_RULE_TASK = "businessRuleTask"
    CALL_ACTIVITY = "callActivity"
    SUB_PROCESS = "subProcess"
    AD_HOC_SUB_PROCESS = "adHocSubProcess"
    TRANSACTION = "transaction"
    EXCLUSIVE_GATEWAY = "exclusiveGateway"
    PARALLEL_GATEWAY = "parallelGateway"
    INCLUSIVE_GATEWAY = "inclusiveGateway"
    COMPLEX_GATEWAY = "complexGateway"
    EVENT_BASED_GATEWAY = "eventBasedGateway"


class EventKind(StrEnum):
    """The type of trigger that an event catches or throws. `NONE` is an event without an event definition."""

    NONE = "none"
    MESSAGE = "message"
    TIMER = "timer"
    SIGNAL = "signal"
    ERROR = "error"
    ESCALATION = "escalation"
    TERMINATE = "terminate"
    CONDITIONAL = "conditional"
    LINK = "link"
    COMPENSATE = "compensate"
    CANCEL = "cancel"


class TimerKind(StrEnum):
    """Whether a timer is defined by a date, a duration or a cycle."""

    DATE = "timeDate"
    DURATION = "timeDuration"
    CYCLE = "timeCycle"


@dataclass(frozen=True, slots=True)
class Expression:
    """A value in a diagram: a FEEL expression without its leading `=` if `is_feel` is set, otherwise a literal."""

    text: str
    is_feel: bool
    written: str = ""  #: The original text, if the expression was translated to FEEL from another language.
    language: str = ""  #: The expression language that the file declares, if the engine does not support it.


@dataclass(frozen=True, slots=True)
class Mapping_:
    """One zeebe:input or zeebe:output: the source is evaluated, the result goes to the target variable path."""

    source: Expression
    target: str


@dataclass(frozen=True, slots=True)
class Timer:
    """A timer definition: its kind and the ISO 8601 (or R/…, or FEEL) text."""

    kind: TimerKind
    value: Expression
    until: Expression | None = None  # the end of a cycle, if the file gives it separately


@dataclass(frozen=True, slots=True)
class Message:
    """A message: its name, and the correlation key expression of zeebe:subscription (None on start events)."""

    id: str
    name: Expression
    correlation_key: Expression | None = None
    by_name: bool = False  # the file's dialect has no correlation keys, so only the name is matched
    any_until: str | None = None  # the key's variable; while it is null, any message of this name sets it


@dataclass(frozen=True, slots=True)
class EventDefinition:
    """One trigger of an event. `name` is a signal name; `code` is an error or escalation code, or None for any."""

    kind: EventKind
    id: str | None = None
    timer: Timer | None = None
    message: Message | None = None
    name: Expression | None = None
    code: Expression | None = None
    reference: str | None = None  #: The ID of the referenced message, signal, error, escalation or activity.
    wait_for_completion: bool = True  #: Whether a compensation throw event waits for compensation to finish.
    condition: Expression | None = None
    code_variable: str | None = None  #: The variable that receives the caught error or escalation code.
    message_variable: str | None = None  #: The variable that receives the caught error's message.
    any_code: bool = False  #: The file has no code, so an ID is used. Other codes are caught as a fallback.
    sources: tuple[str, ...] = ()  #: For a link event, the IDs of the sources that the file declares.


@dataclass(frozen=True, slots=True)
class MultiInstance:
    """Multi-instance settings: the activity runs once per item of a collection, in parallel or in sequence."""

    sequential: bool
    input_collection: Expression | None = None
    input_element: str | None = None
    output_collection: str | None = None
    output_element: Expression | None = None
    completion_condition: Expression | None = None
    cardinality: Expression | None = None  # bpmn:loopCardinality
    behavior: str = "All"  # All | None | One | Complex: when an instance that completes throws an event
    # Thrown after every iteration if `behavior` is "None".
    none_event: EventDefinition | None = None
    # Thrown after the first iteration if `behavior` is "One".
    one_event: EventDefinition | None = None
    complex_events: tuple[tuple[Expression, EventDefinition], ...] = ()


@dataclass(frozen=True, slots=True)
class StandardLoop:
    """A standard loop: the activity repeats while the condition holds, up to `maximum` times."""

    test_before: bool = False
    maximum: int | None = None
    condition: Expression | None = None


@dataclass(frozen=True, slots=True)
class AdHoc:
    """The settings that control the activities in an ad-hoc sub-process."""

    sequential: bool = False  # whether the activities run one at a time
    completion_condition: Expression | None = None
    cancel_remaining: bool = True  # cancel running activities when the completion condition holds
    active_elements: Expression | None = None  # zeebe:adHoc: the IDs of the activities that start at once
    output_collection: str | None = None  # zeebe:adHoc: gets a result when each chosen activity's path ends
    output_element: Expression | None = None  # the result to collect


@dataclass(frozen=True, slots=True)
class UserTaskSettings:
    """The assignment, dates and form of a user task. Each expression is a literal or FEEL."""

    name: Expression | None = None  # a computed task name; if None, the element's name is used
    assignee: Expression | None = None
    candidate_groups: Expression | None = None  # literal: comma-separated; FEEL: a list or a string
    candidate_users: Expression | None = None
    due_date: Expression | None = None
    follow_up_date: Expression | None = None
    priority: Expression | None = None
    form_id: str | None = None
    form_key: str | None = None  # a form outside the bundle, as written
    form_binding: str = "latest"  # as written; a form always comes from the bundle of the instance's version
    headers: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class WorkSettings:
    """zeebe:taskDefinition with its zeebe:taskHeaders: work for a handler or an external worker."""

    type: Expression
    retries: Expression | None = None
    headers: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class ScriptSettings:
    """zeebe:script: a FEEL expression and the variable that takes its result."""

    expression: Expression
    result_variable: str | None = None
    result_as: str = ""  # "variables" stores each entry of the resulting context; "" stores the value


@dataclass(frozen=True, slots=True)
class CallSettings:
    """The process that a call activity calls, its version binding, and whether all variables are passed."""

    process_id: Expression
    binding: str = "latest"  # latest | deployment | versionTag | version
    version_tag: str | None = None
    version: int | None = None  # with binding `version`
    propagate_all_parent_variables: bool = True
    propagate_all_child_variables: bool = False
    is_standard: bool = False  # uses the standard attribute, so variables pass through data associations


@dataclass(frozen=True, slots=True)
class DecisionSettings:
    """The decision that a task evaluates, its version binding, and the variable that receives the result."""

    decision_id: Expression
    result_variable: str | None = None
    binding: str = "latest"  # latest | deployment | versionTag
    version_tag: str | None = None
    # The shape of the stored result: resultList, singleResult, collectEntries, singleEntry or variables. If it is
    # empty, the decision's value is stored as it is.
    result_as: str = ""


@dataclass(frozen=True, slots=True)
class SequenceFlow:
    """A connection between two elements. If the file gives it no ID, one is derived from its source and target."""

    id: str
    source: str
    target: str
    condition: Expression | None = None
    name: str | None = None
    scope: str = ""  #: The ID of the enclosing process or sub-process.
    properties: Mapping[str, str] = field(default_factory=dict)
    line: int | None = None


@dataclass(frozen=True, slots=True)
class Element:
    """An activity, event or gateway of a parsed process.

    `incoming` and `outgoing` are sequence flow IDs in document order. `scope` is the ID of the enclosing process or
    sub-process.
    """

    id: str
    kind: ElementKind
    scope: str
    name: str | None = None
    documentation: str | None = None
    incoming: tuple[str, ...] = ()
    outgoing: tuple[str, ...] = ()
    default_flow: str | None = None
    events: tuple[EventDefinition, ...] = ()
    attached_to: str | None = None  #: For a boundary event, the ID of its activity.
    handlers: tuple[str, ...] = ()
    """For a compensation boundary event, the associated activities. The first one is the handler."""
    interrupting: bool = True  #: Whether a boundary event or the start event of an event sub-process interrupts.
    triggered_by_event: bool = False  #: Whether the element is an event sub-process.
    parallel_multiple: bool = False
    instantiate: bool = False
    for_compensation: bool = False
    start_quantity: int = 1  #: The number of tokens that must arrive before the activity starts.
    completion_quantity: int = 1  #: The number of tokens that the activity sends along each flow taken.
    event_gateway_type: str = "Exclusive"
    activation: Expression | None = None  #: The activation condition of a complex gateway.
    boundary: tuple[str, ...] = ()  #: The IDs of the attached boundary events.
    multi_instance: MultiInstance | None = None
    standard_loop: StandardLoop | None = None
    ad_hoc: AdHoc | None = None
    data: tuple[str, ...] = ()  #: The data declarations that the file has for this element.
    data_objects: Mapping[str, Expression | None] = field(default_factory=dict)
    """The element's local variables and their initial values."""
    inputs: tuple[Mapping_, ...] = ()
    outputs: tuple[Mapping_, ...] = ()
    brings_all: bool = False  #: Whether all results become variables even if there are output mappings.
    keeps: tuple[Mapping_, ...] = ()  #: Mappings from the element's message to process variables that are still unset.
    user_task: UserTaskSettings | None = None
    work: WorkSettings | None = None
    script: ScriptSettings | None = None
    call: CallSettings | None = None
    decision: DecisionSettings | None = None
    message: Message | None = None  #: The message of a send task or receive task.
    lane: str | None = None  #: The name of the innermost lane that contains the element.
    properties: Mapping[str, str] = field(default_factory=dict)
    """The element's Zeebe extension properties and Saanphaen attributes."""
    line: int | None = None
    broken_association: bool = False  #: Whether an association leads from the element to an ID that the file lacks.

    @property
    def event_kind(self) -> EventKind:
        """The kind of the element's first event definition, or `NONE` if it has none."""
        return self.events[0].kind if self.events else EventKind.NONE


@dataclass(frozen=True, slots=True)
class Process:
    """A parsed BPMN process, including the content of its sub-processes, in document order."""

    id: str
    name: str | None
    executable: bool
    version_tag: str | None
    elements: Mapping[str, Element]  #: All elements by ID, including those in sub-processes.
    flows: Mapping[str, SequenceFlow]  #: All sequence flows by ID, including those in sub-processes.
    children: Mapping[str, tuple[str, ...]]  #: The IDs of the direct children of the process and of each sub-process.
    documentation: str | None = None
    data: tuple[str, ...] = ()  #: The data declarations that the file has for this process.
    data_objects: Mapping[str, Expression | None] = field(default_factory=dict)
    """The declared process variables and their initial values."""
    global_task: bool = False  #: Whether this is a BPMN global task, parsed as a process with one task.
    properties: Mapping[str, str] = field(default_factory=dict)
    line: int | None = None


@dataclass(frozen=True, slots=True)
class Unread:
    """An XML element or attribute that the model cannot represent. Validation rejects it unless harmless."""

    element_id: str | None  # nearest element with an id
    tag: str  # "{namespace}local"
    attribute: str | None = None
    line: int | None = None
    owner: str = ""  # tag of the parent XML element
    value: str = ""  # the attribute's value or the element's text
    process: str = ""  # ID of the enclosing process
    inside: str = ""  # tag of the first flow node or sequence flow nested in it


@dataclass(frozen=True, slots=True)
class Definitions:
    """A parsed BPMN file with its processes."""

    file: str
    processes: tuple[Process, ...]
    unread: tuple[Unread, ...] = ()
    exporter: str | None = None
    has_diagram: bool = False
    forms: Mapping[str, str] = field(default_factory=dict)  #: The JSON of the forms embedded in the file, by form ID.
    problems: tuple[Problem, ...] = ()  #: Inconsistencies in the file that the model cannot represent.
