"""Collects the data of the incidents page: open incidents, jobs being retried and the workers' state.

An incident is a failure that stops part of a process instance until an administrator resolves it.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import Incident, Instance, Job, JobState
from saanphaen.web.administration.operations.stranded_plans import StrandedWork, read_stranded_work
from saanphaen.web.administration.operations.worker_monitor import monitored_workers
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.display.incident_links import rescue_url
from saanphaen.web.core.display.instance_labels import describe_incident, element_names, instance_title, table_fault_of
from saanphaen.web.core.pagination import CursorPage, cursor_page
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.repairs.values import InstanceValues
from saanphaen.workflows.processes.bindings.missing_steps import missing_step_in
from saanphaen.workflows.processes.deploy_rules.playable.unset_names import names_never_set

INCIDENTS_PER_PAGE: Final = 25
MAX_LISTED_JOBS: Final = 20
# Matches a name that the engine reports as empty: "`days` (position 1)", "`days` does not exist" or "`days` is null".
_EMPTY_VARIABLE: Final = re.compile(r"(?<!member )`([^`]+)`(?= \(position \d+\)| does not exist| is null)")
# Matches a name whose value the engine cannot use: "`days` (string)" or "`days`, which is zero".
_UNUSABLE_VARIABLE: Final = re.compile(r"`([^`]+)`(?= \((?!position)[a-z ]+\)|, which is zero)")


@dataclass(frozen=True, slots=True)
class IncidentRow:
    """One incident as the list shows it."""

    incident: Incident
    instance: Instance | None
    # the plan or other record that the instance is about
    subject: TaskSubject | None
    title: str  # the title of the plan, or else of the instance
    step: str
    error_description: str
    # If the diagram reads a name that nothing sets: the version to correct, or else the address that migrates the case.
    version_to_correct: int | None
    corrected_version_url: str

    @property
    def is_diagram_fault(self) -> bool:
        """Whether the remedy is a corrected diagram, not a corrected value."""
        return bool(self.version_to_correct or self.corrected_version_url)

    @property
    def can_retry(self) -> bool:
        """Whether the incident has a job that can be retried."""
        return self.incident.job_id is not None


@dataclass(frozen=True, slots=True)
class RetriedJobRow:
    """A job whose last attempt failed and that will be retried automatically."""

    job: Job
    title: str
    step: str


@dataclass(frozen=True, slots=True)
class WorkerSummary:
    """The state of the workers and their job queue."""

    last_heartbeat_at: dt.datetime | None
    workers: int  # the number of workers with a recent heartbeat
    due: int  # jobs that should have run by now
    next_due: dt.datetime | None
    # whether no worker is alive
    is_silent: bool


@dataclass(frozen=True, slots=True)
class IncidentsPage:
    """The data that the incidents page shows."""

    lines: Sequence[IncidentRow]
    total: int
    pagination: CursorPage
    retried: Sequence[RetriedJobRow]
    engine: WorkerSummary
    # work that has no incident, but that nobody can advance
    stranded: StrandedWork


def load_incidents_page(read: Reading, *, after: int | None) -> IncidentsPage:
    """Return a page of open incidents, newest first, with the state of the workers."""
    incidents = read.incidents.find(limit=INCIDENTS_PER_PAGE + 1, after=after)
    page_incidents, pagination = cursor_page("after", incidents, INCIDENTS_PER_PAGE, lambda incident: incident.id)
    return IncidentsPage(
        lines=incident_rows(read, page_incidents),
        total=read.incidents.count(),
        pagination=pagination,
        retried=_retried_jobs(read),
        engine=_worker_summary(read),
        stranded=read_stranded_work(read),
    )


def incident_rows(read: Reading, incidents: Sequence[Incident]) -> list[IncidentRow]:
    """Return incidents with their plans and steps."""
    ids = {incident.instance_id for incident in incidents if incident.instance_id}
    instances = {instance_id: read.instances.get(instance_id) for instance_id in ids}
    subjects = _subjects(read, list(instances.values()))
    rows = []
    for incident in incidents:
        instance = instances.get(incident.instance_id or "")
        subject = subjects.get((instance.business_key or "") if instance else "")
        unset = _unset_variables(read, instance, incident) if instance else []
        to_correct = _version_to_correct(read, instance, unset) if instance and unset else None
        rows.append(
            IncidentRow(
                incident=incident,
                instance=instance,
                subject=subject,
                title=_title(read, instance, subject),
                step=_step_name(read, instance, incident.element_id),
                error_description=_describe_unset(incident, unset)
                if unset
                else _describe_problem(read, instance, incident),
                version_to_correct=to_correct,
                corrected_version_url=rescue_url(read, instance) if unset and not to_correct else "",
            )
        )
    return rows


def _unset_variables(read: Reading, instance: Instance, incident: Incident) -> list[str]:
    """Return the incident's empty variables that no step sets, and that the instance did not get from outside."""
    empty_variables = [
        name for name in dict.fromkeys(_EMPTY_VARIABLE.findall(incident.message)) if name not in instance.variables
    ]
    if not empty_variables:
        return []
    never_set = _names_never_set(read, instance.definition_id)
    never_set -= instance.variables.keys()
    return [name for name in empty_variables if never_set & {name, name.partition(".")[0]}]


def _version_to_correct(read: Reading, instance: Instance, unset: Sequence[str]) -> int | None:
    """Return the newest version's ID, unless that version no longer has the fault."""
    newest = read.deployments.latest(instance.process_id).id
    names = {*unset, *(name.partition(".")[0] for name in unset)}
    return newest if newest == instance.definition_id or names & _names_never_set(read, newest) else None


def _names_never_set(read: Reading, definition_id: int) -> set[str]:
    return names_never_set(read.deployments.process(definition_id), read.deployments.files(definition_id))


def _describe_unset(incident: Incident, names: Sequence[str]) -> str:
    remedy = _(
        "The diagram uses %(names)s, which no step of this version sets. Unless another system supplies it, other"
        " cases will stop here too. Correct the diagram, and then migrate this case to the corrected version.",
        names=", ".join(f"“{name}”" for name in names),
    )
    return f"{describe_incident(incident)} {remedy}"


def _describe_problem(read: Reading, instance: Instance | None, incident: Incident) -> str:
    """Describe an incident's cause, naming any empty or unusable variables by the labels of their form fields."""
    if name := missing_step_in(incident.message):
        advice: str = _(
            "This case has not passed the step “%(name)s”, which its record needs. Correct the diagram and migrate the"
            " case, or move the case to that step.",
            name=translated(name),
        )
        return advice
    if table_fault_of(incident):
        correction = _("Correct the table in a draft, and then migrate this case to the corrected version.")
        return f"{describe_incident(incident)} {correction}"
    empty_variables = _EMPTY_VARIABLE.findall(incident.message)
    unusable_variables = _UNUSABLE_VARIABLE.findall(incident.message)
    is_about_data = incident.code in ("expression_error", "decision_error")
    if instance is None or not (empty_variables or is_about_data):
        return describe_incident(incident)
    values = InstanceValues.load(read, instance)
    names = ", ".join(f"“{values.label(name)}”" for name in dict.fromkeys(empty_variables or unusable_variables))
    if empty_variables:
        remedy = _("Missing: %(names)s. Fill this in to continue.", names=names)
    elif unusable_variables:
        remedy = _("Cannot be used: %(names)s. Correct this to continue.", names=names)
    else:
        remedy = _("Correct the case's data or its diagram, and then try again.")
    return f"{describe_incident(incident)} {remedy}"


def _retried_jobs(read: Reading) -> list[RetriedJobRow]:
    jobs = [job for job in read.jobs.find(troubled=True, limit=MAX_LISTED_JOBS) if job.state is not JobState.FAILED]
    instances = {job.instance_id: read.instances.get(job.instance_id) for job in jobs if job.instance_id}
    subjects = _subjects(read, list(instances.values()))
    rows = []
    for job in jobs:
        instance = instances.get(job.instance_id or "")
        subject = subjects.get((instance.business_key or "") if instance else "")
        rows.append(RetriedJobRow(job, _title(read, instance, subject), _step_name(read, instance, job.element_id)))
    return rows


def _worker_summary(read: Reading) -> WorkerSummary:
    workers = monitored_workers(read.session, read.now)
    last = workers[0].seen_at if workers else None
    due = read.jobs.count_due()
    alive = sum(worker.is_alive for worker in workers)
    return WorkerSummary(
        last_heartbeat_at=last, workers=alive, due=due, next_due=read.jobs.earliest_due(), is_silent=not alive
    )


def _subjects(read: Reading, instances: Sequence[Instance]) -> dict[str, TaskSubject]:
    keys = [instance.business_key for instance in instances if instance.business_key]
    return composition().panels.subjects(read, keys)


def _title(read: Reading, instance: Instance | None, subject: TaskSubject | None) -> str:
    if subject is not None:
        return subject.title
    if instance is None:
        return str(_("No case yet: the event that should have started one"))
    return instance_title(read, instance)


def _step_name(read: Reading, instance: Instance | None, element_id: str | None) -> str:
    if instance is None or not element_id:
        return element_id or ""
    return element_names(read.deployments.process(instance.definition_id)).get(element_id, element_id)
