"""Provides labels for a process instance's audit entries, jobs, elements and incidents, for administrators.

An incident is a failure that stops part of an instance until an administrator resolves it.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Incident, Instance, Process
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.step_names import DiagramStep, step_display_names
from saanphaen.web.core.text.translated_names import translated

AUDIT_ENTRY_LABELS: Final[dict[str, LazyString]] = {
    **labels.HISTORY_KINDS,
    "element_entered": _l("Step started"),
    "element_cancelled": _l("Step cancelled"),
    "variables_changed": _l("Data changed"),
    "variables_set": _l("Data changed by an administrator"),
    "elements_chosen": _l("Optional work chosen"),
    "optional_work_done": _l("Optional work marked as done"),
    "values_erased": _l("A name was removed, on request"),
    "edition_sent": _l("Documents submitted"),
    "edition_decided": _l("Documents decided on"),
    "kept_files_changed": _l("Files kept with the plan changed after a decision"),
    "answers_published": _l("The answers are published."),
    "comment_period_shortened": _l("Comment period shortened"),
    "vote_corrected": _l("Vote record corrected"),
    "minutes_concluded": _l("Minutes final"),
    "minutes_signed": _l("Minutes signed"),
    "plan_registered": _l("A plan was registered from its approval letter"),
    "publication_decided": _l("A planner decided on publishing a file"),
    "publication_decision_withdrawn": _l("A decision on publishing a file was withdrawn"),
    "registration_superseded": _l("A registration was superseded"),
    "recorded_from_paper": _l("Recorded from paper"),
    "letter_numbered": _l("A letter was given its number"),
    "correction_added": _l("A correction was added"),
    "edition_printed": _l("The forms of an edition were stored"),
    "letter_kept": _l("A letter was printed and kept"),
    "task_due_changed": _l("Due date changed"),
    "decision_made": _l("Decision made"),
    "message_thrown": _l("Message sent"),
    "message_received": _l("Message arrived"),
    "signal_thrown": _l("Announcement sent"),
    "signal_received": _l("Announcement arrived"),
    "job_failed": _l("An attempt failed"),
    "job_finished": _l("External task result received"),
    "job_retries_set": _l("Another system changed the number of retries"),
    "job_threw_error": _l("Another system reported an error"),
    "child_completed": _l("Sub-process finished"),
    "child_failed": _l("Sub-process ended with an error"),
    "child_escalated": _l("Sub-process reported"),
    "error_uncaught": _l("Unhandled error"),
    "escalation_uncaught": _l("Unhandled escalation"),
}
MAIN_HISTORY_KINDS: Final = (
    *labels.HISTORY_KINDS,
    "variables_set",
    "elements_chosen",
    "optional_work_done",
    "values_erased",
    "correction_added",
    "task_due_changed",
    "error_uncaught",
)
"""The entries for users' actions and events of the whole instance. The others are the engine's bookkeeping."""
JOB_KINDS: Final[dict[str, LazyString]] = {
    "timer": _l("wait for a timer"),
    "external": _l("external task"),
    "continue": _l("continue with the next step"),
    "message": _l("deliver a message"),
    "signal": _l("deliver an announcement"),
    "start_child": _l("start a sub-process"),
    "child_done": _l("process the result of a sub-process"),
    "cancel_child": _l("end a sub-process"),
}
JOB_STATES: Final[dict[str, LazyString]] = {
    "waiting": _l("waiting"),
    "locked": _l("being processed"),
    "done": _l("done"),
    "failed": _l("no retries left"),
    "cancelled": _l("no longer needed"),
}
ELEMENT_KIND_LABELS: Final[dict[str, LazyString]] = {
    "startEvent": _l("Start point"),
    "endEvent": _l("End"),
    "intermediateCatchEvent": _l("Waiting point"),
    "intermediateThrowEvent": _l("Sending point"),
    "boundaryEvent": _l("Boundary exit"),
    "exclusiveGateway": _l("Branch"),
    "inclusiveGateway": _l("Branch"),
    "parallelGateway": _l("Parallel paths"),
    "eventBasedGateway": _l("Waiting for the first of several"),
}
INCIDENT_MESSAGES: Final[dict[str, LazyString]] = {
    "expression_error": _l("A formula in the diagram cannot be evaluated with the current data."),
    "mapping_error": _l("A step's input or output mapping failed."),
    "timer_error": _l("A time limit in the diagram cannot be evaluated with the current data."),
    "due_date_error": _l("The due date of a step cannot be evaluated with the current data."),
    "no_flow": _l("No outgoing path can be taken because no condition is met."),
    "no_start": _l("The diagram has no start event."),
    "dead_join": _l("A step is waiting for paths that can no longer join."),
    "handler_error": _l("An automatic step has failed."),
    "handler_unfit": _l("The program for this step returned an invalid result. Its developers need to fix it."),
    "step_missing": _l("This case has not passed a step that its record needs."),
    "no_worker": _l("No program has picked up this step. Try again, or have its program started."),
    "job_failed": _l("An external task failed on every attempt."),
    "lease_lapsed": _l("A program picked up this step several times but never responded."),
    "item_limit": _l("A step has exceeded its repetition limit."),
    "step_limit": _l("The process is in an endless loop."),
    "call_depth": _l("Sub-processes call each other too deeply."),
    "decision_not_found": _l("The required decision is not deployed."),
    "decision_error": _l("A decision cannot be made."),
    "process_not_found": _l("The process that should be called is not deployed."),
    "job_type_reserved": _l("A connected system cannot use a built-in job type."),
    "task_outside_tenant": _l("A connected system cannot send this task to an unrelated unit."),
    "start_refused": _l("A message or signal started no case, because its unit or office does not suit the process."),
    "unhandled_error": _l("A step reported an error that the diagram does not handle."),
    "error_uncaught": _l("The case reported an error that the diagram does not handle."),
    "invalid_variables": _l("Data cannot be stored: it is too large or of an unknown kind."),
    "internal_error": _l("Something went wrong inside the system."),
}
# The engine ends the reason for a failed decision with the element and a code, as in `(table_1: hit_policy)`.
_DECISION_FAILURE: Final = re.compile(r".*: ([a-z_]+)\)", re.DOTALL)
_UNSUITABLE_RESULT: Final = _l("A rule gives a result that its column does not allow.")
_TABLE_FAULTS: Final[dict[str, LazyString]] = {
    "hit_policy": _l("Several rules match this case, and the table does not say which of them decides."),
    "result_shape": _l("The table gives more results than its step can use."),
    "table_cell": _l("A cell does not suit its column."),
    "unreadable": _l("A cell holds a formula that cannot be read."),
    **dict.fromkeys(("table_output", "result_type", "result_value"), _UNSUITABLE_RESULT),
}
_STEP: Final = _l("Step")
_DEFAULT_INCIDENT_MESSAGE: Final = _l("The case cannot continue by itself.")


def element_names(process: Process) -> dict[str, str]:
    """Return the display name of each element of a diagram, by ID."""
    return step_display_names(_elements_with_neighbours(process))


def distinct_element_names(process: Process) -> dict[str, str]:
    """Return element names for a selection list. Duplicate names are qualified by the neighbouring steps."""
    elements = _elements_with_neighbours(process)
    name_counts = Counter((element.kind, element.name) for element in elements.values() if element.name)
    # An unnamed step is described by its kind and neighbours, so a duplicate name is passed as the kind.
    return step_display_names(
        {
            key: replace(element, name="", kind=element.name)
            if name_counts[element.kind, element.name] > 1
            else element
            for key, element in elements.items()
        }
    )


def _elements_with_neighbours(process: Process) -> dict[str, DiagramStep]:
    return {
        element.id: DiagramStep(
            name=translated(element.name),
            kind=str(ELEMENT_KIND_LABELS.get(element.kind, _STEP)),
            host=element.attached_to or "",
            scope=element.scope,
            before=[process.flows[flow].source for flow in element.incoming],
            after=[process.flows[flow].target for flow in element.outgoing],
        )
        for element in process.elements.values()
    }


def describe_incident(incident: Incident) -> str:
    """Return a message that explains why an incident has stopped its instance."""
    if fault := table_fault_of(incident):
        return str(_("The decision table is at fault, not the case's data. %(fault)s", fault=fault))
    if incident.code == "decision_error":
        return str(_("The case's data lacks a value that the decision needs, or has one that it cannot use."))
    return str(INCIDENT_MESSAGES.get(incident.code, _DEFAULT_INCIDENT_MESSAGE))


def table_fault_of(incident: Incident) -> str:
    """Say what is wrong with the decision table that caused an incident. It is empty for any other cause."""
    failure = _DECISION_FAILURE.match(incident.message) if incident.code == "decision_error" else None
    return str(_TABLE_FAULTS.get(failure[1], "")) if failure else ""


def stuck_elements(incidents: Sequence[Incident]) -> frozenset[str]:
    """Return the IDs of the elements at which these incidents occurred."""
    return frozenset(incident.element_id for incident in incidents if incident.element_id)


def instance_title(read: Reading, instance: Instance) -> str:
    """Return a title that identifies an instance that is neither a plan nor a case."""
    definition = read.deployments.get(instance.definition_id)
    identifier = instance.business_key or _("case number %(number)s", number=instance.id)
    return f"{translated(definition.name) or definition.key} · {identifier}"


def title_of_plan_or_instance(read: Reading, instance: Instance) -> str:
    """Return the title of an instance's plan, or else its business key or the name of its process."""
    subjects = composition().panels.subjects(read, [instance.business_key]) if instance.business_key else {}
    if instance.business_key and instance.business_key in subjects:
        return subjects[instance.business_key].title
    definition = read.deployments.get(instance.definition_id)
    return instance.business_key or definition.name or definition.key
