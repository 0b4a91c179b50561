"""What the page of a repair shows: where the run stands, its values and times, and what has failed."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import render_template
from flask_babel import gettext as _
from flask_login import current_user

from engine import (
    ElementKind,
    Incident,
    Instance,
    Job,
    ObstacleCode,
    Process,
    RepairVerdict,
    Token,
)
from web.core.composition import Reading, composition
from web.core.display.diagrams import Standing, Step, standing_of, steps_of
from web.core.display.instance_labels import element_names, picked_names, stuck_elements, trouble_of
from web.core.task_forms.process_variables import KIND_NAMES, Variable, described
from web.core.text.formatting import date_time
from web.processes.migrations.labels import CHOICES
from web.processes.migrations.views import Pick
from web.processes.repairs.forms import TIME, TypedRun
from web.processes.repairs.preview import MOST_SHOWN, Told, told
from web.processes.repairs.signatures import Signer, awaited_signers
from web.processes.repairs.skipped_answers import Unsaid, unsaid_at
from web.processes.repairs.values import RunValues, ValueLine
from web.processes.tasks.assignees import holders_of
from web.processes.text.repairs import ACTS, place_words
from workflows.organization.safeguards.two_person_rule import acts_alone
from workflows.plans.access.masked_variables import masked_variables
from workflows.plans.signing.decision_steps import BodiesDecide
from workflows.processes.definitions import legal_bases
from workflows.processes.deploy_rules.required_steps import lawful_steps
from workflows.processes.repairs import needs_second


@dataclass(frozen=True, slots=True)
class TokenLine:
    """A place where a run stands, as one picks it."""

    token: Token
    name: str  # the step, and for which of several
    more: Sequence[str]  # the part of the process in which it stands, who has the task there, since when


@dataclass(frozen=True, slots=True)
class RepairPage:
    """Everything that the page shows beside what was typed."""

    instance: Instance
    title: str
    names: Mapping[str, str]
    places: Mapping[str, Sequence[TokenLine]]  # by step
    unsaid: Mapping[str, Unsaid]
    steps: Sequence[Step]
    standing: Standing
    incidents: Sequence[tuple[Incident, str]]
    variables: Sequence[Variable]
    values: Sequence[ValueLine]
    times: Sequence[Pick]
    told: Told | None
    revision: int
    asks_second: bool
    is_alone: bool  # and there is none to ask
    decided: Sequence[str]  # the names of steps where it stands at which somebody decides
    signers: Sequence[Signer]


def title_of(read: Reading, found: Instance) -> str:
    """Return what a run is called: its plan, else its process."""
    subject = composition().panels.subjects(read, [found.business_key]) if found.business_key else {}
    if found.business_key and found.business_key in subject:
        return subject[found.business_key].title
    definition = read.deployments.get(found.definition_id)
    return found.business_key or definition.name or definition.key


def repair_page(read: Reading, instance_id: str, typed: TypedRun, verdict: RepairVerdict | None = None) -> str:
    """Return the page of a repair as it was typed; with a verdict, also what would come of it."""
    found = read.instances.get(instance_id)
    process = read.deployments.process(found.definition_id)
    names, tokens = picked_names(process), read.instances.tokens(instance_id)
    incidents = read.incidents.find(instance_id=instance_id, limit=MOST_SHOWN)
    tasks = read.tasks.named([token.task for token in tokens if token.task])
    page = RepairPage(
        instance=found,
        title=title_of(read, found),
        names=names,
        places=_places(_token_lines(process, tokens, holders_of(read, list(tasks.values())), names)),
        unsaid=unsaid_in(read, instance_id, typed),
        steps=steps_of(read.deployments.xml(found.definition_id), found.process_id),
        standing=standing_of(read, instance_id, late=stuck_elements(incidents)),
        incidents=_failed(read.jobs.find(instance_id=instance_id, limit=MOST_SHOWN), incidents, tokens, names),
        variables=described(masked_variables(found.process_id, found.variables)),
        values=RunValues.of(read, found).lines(read, typed),
        times=_times(typed, verdict, names),
        told=told(read, typed.plan(instance_id), verdict) if verdict is not None else None,
        revision=verdict.revision if verdict is not None else 0,
        asks_second=verdict is not None and needs_second(read.session, typed.plan(instance_id)),
        is_alone=acts_alone(read.session, current_user.person_id),
        signers=awaited_signers(read, instance_id),
        decided=[
            names[one] for one in sorted(deciding_steps(read, instance_id) & {token.element_id for token in tokens})
        ],
    )
    seen = typed.seal(instance_id) if verdict is not None else ""
    return render_template(
        "processes/repair.html",
        page=page,
        typed=typed,
        acts=ACTS,
        kinds=KIND_NAMES,
        time_choices=CHOICES,
        seen=seen,
        now=read.now,
        legal_bases=legal_bases(),
    )


def _failed(
    jobs: Sequence[Job], incidents: Sequence[Incident], tokens: Sequence[Token], names: Mapping[str, str]
) -> list[tuple[Incident, str]]:
    """Return the cases whose work can be tried again, each with the step, for which of several, and what is wrong."""
    items = {token.id: token.items for token in tokens}
    at = {job.id: items.get(job.token or "", ()) for job in jobs}
    return [
        (one, f"{place_words(one.element_id or '', at.get(one.job_id, ()), names)}: {trouble_of(one)}")
        for one in incidents
        if one.job_id is not None
    ]


def _token_lines(
    process: Process, tokens: Sequence[Token], holders: Mapping[str, str], names: Mapping[str, str]
) -> list[TokenLine]:
    """Return the tokens with which something may be done; what only listens beside a step goes with it."""
    lines = []
    for token in tokens:
        element = process.elements[token.element_id]
        if element.kind is ElementKind.BOUNDARY_EVENT or element.triggered_by_event:
            continue
        place = place_words(token.element_id, token.items, names)
        name = _("%(step)s (all of them)", step=place) if token.whole else place
        more = [_("part of “%(step)s”", step=names[element.scope])] if element.scope in names else []
        holder = holders.get(token.task or "", "")
        more += [holder] if holder and holder not in token.items else []
        more += [_("since %(when)s", when=date_time(token.since))] if token.since else []
        lines.append(TokenLine(token, name, more))
    return lines


def _places(lines: Sequence[TokenLine]) -> dict[str, list[TokenLine]]:
    found: dict[str, list[TokenLine]] = {}
    for line in lines:
        found.setdefault(line.token.element_id, []).append(line)
    return found


def unsaid_in(read: Reading, instance_id: str, typed: TypedRun, *, only_chosen: bool = False) -> dict[str, Unsaid]:
    """Return what the steps at which a run stands would have asked."""
    run = read.instances.get(instance_id)
    decided = deciding_steps(read, instance_id)
    tokens = [
        one
        for one in read.instances.tokens(instance_id)
        if one.element_id not in decided and (not only_chosen or one.id in typed.tokens)
    ]
    names = element_names(read.deployments.process(run.definition_id))
    return unsaid_at(read, run, tokens, names, typed=typed.answers, known=typed.said)


def deciding_steps(read: Reading, instance_id: str) -> frozenset[str]:
    """Return the steps of a run's version at which somebody decides."""
    process = read.deployments.process(read.instances.get(instance_id).definition_id)
    return BodiesDecide(lawful_steps).tasks(process).union(read.repairs.deciding_calls(instance_id))


def undecided_times(verdict: RepairVerdict) -> list[str]:
    """Return the steps of which nobody has said yet whether their time begins anew."""
    return [one.element_id for one in verdict.obstacles if one.code is ObstacleCode.TIME_UNDECIDED]


def _times(typed: TypedRun, verdict: RepairVerdict | None, names: Mapping[str, str]) -> list[Pick]:
    """Return the times that would begin anew, each with what may become of it."""
    asked = dict.fromkeys(typed.times)
    if verdict is not None:
        asked = dict.fromkeys([*(one for one in asked if one in names), *undecided_times(verdict)])
    options = {str(choice): words for choice, words in CHOICES.items()}
    return [Pick(f"{TIME}{one}", names[one], str(typed.times.get(one, "")), options) for one in asked if one in names]
