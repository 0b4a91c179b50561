"""A run is put right by hand: what is to be done is chosen, seen before, and then done or asked of a second person."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from engine import (
    ElementKind,
    Incident,
    Instance,
    InstanceState,
    Job,
    ObstacleCode,
    Process,
    RepairAct,
    RepairPlan,
    RepairRefused,
    RepairStep,
    RepairVerdict,
    Token,
    Waiting,
)
from web.core.approvals import ask_second_person
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.diagrams import Standing, Step, standing_of, steps_of
from web.core.double_submit import was_done
from web.core.route_guards import requires_role
from web.core.run_words import element_names, picked_names, stuck_elements, trouble_of
from web.core.second_person import acts_alone
from web.core.variables import KIND_NAMES, Variable, described
from web.processes.blueprint import ADMINISTRATOR, blueprint
from web.processes.migrations.views import Pick
from web.processes.migrations.words import CHOICES, told_times
from web.processes.repairs.forms import ENDS_SOMETHING, TIME, TypedRun
from web.processes.repairs.skipped_answers import Unsaid, unsaid_at
from web.processes.repairs.unaffected import left_as_it_is
from web.processes.repairs.values import RunValues, ValueLine
from web.processes.text.repairs import ACTS, obstacle_words, place_words, waiting_words
from web.processes.text.run_data import told_data, words_in
from web.tasks.holders import holders_of
from web.text.formatting import date_time
from workflows.definitions import legal_bases
from workflows.deploy_rules.required_steps import lawful_steps
from workflows.plans.deciding import BodiesDecide
from workflows.repairs import needs_second, request_of

MOST_SHOWN: Final = 100


@dataclass(frozen=True, slots=True)
class Told:
    """What would come of a repair, or has: in words."""

    possible: bool
    reasons: Sequence[str]
    ended: Sequence[str]
    opened: Sequence[str]
    times: Sequence[str]
    data: Sequence[str]
    ends: bool  # the whole run
    stays: Sequence[str] = ()  # what was taken from a value that is corrected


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


@blueprint.get("/processes/runs/<instance_id>/repair")
@requires_role(ADMINISTRATOR)
def repair(instance_id: str) -> str:
    """Ask what is to be done with a run; an earlier request, or a case that is stuck, fills the form in."""
    with reading() as read:
        earlier, stuck = request.args.get("again", type=int), request.args.get("incident", 0, type=int)
        typed = TypedRun(act=RepairAct.RETRY if stuck else None, incident=stuck)
        if earlier is not None:
            tokens = read.instances.tokens(instance_id)
            asked = request_of(read.session, earlier)
            typed = TypedRun.again(asked, tokens)
            if typed.act is RepairAct.SET:
                RunValues.of(read, read.instances.get(instance_id)).pick(read, typed, asked.plan.steps[0].variables)
            typed.look_at(tokens, _decided(read, instance_id))
        if typed.said:
            known = {name for one in _unsaid(read, instance_id, typed).values() for name in one.names}
            typed.name = next((name for name in typed.said if name not in known), "")
        typed.fill_in(described({**read.instances.variables(instance_id), **typed.said}))
        return _show(read, instance_id, typed)


@blueprint.post("/processes/runs/<instance_id>/repair")
@requires_role(ADMINISTRATOR)
def carry_out_repair(instance_id: str) -> str | tuple[str, int] | Response:
    """Show what would come of a repair, do it, or ask a second person for it."""
    typed, acts = TypedRun.sent(request.form), request.form.get("do") == "repair"
    with reading() as read:
        typed.look_at(read.instances.tokens(instance_id), _decided(read, instance_id))
        typed.check()
        if typed.act is RepairAct.SET:
            RunValues.of(read, read.instances.get(instance_id)).check(read, typed)
        typed.answer(_unsaid(read, instance_id, typed, only_chosen=True))
        if typed.errors:
            return _show(read, instance_id, typed), 422
    if typed.usual is not None and typed.act in ENDS_SOMETHING:
        typed.times |= dict.fromkeys(_undecided(preview(typed.plan(instance_id))), typed.usual)
    plan = typed.plan(instance_id, request.form.get("revision", type=int))
    if acts:
        typed.check_reason()
    if not acts or typed.errors or request.form.get("seen") != typed.seal(instance_id):
        return _preview(instance_id, typed, changed=acts and not typed.errors)
    with reading() as read:
        asks, stays = needs_second(read.session, plan), _stays(read, plan)
    try:
        if asks:
            asked = ask_second_person(plan, typed.reason)
            return redirect(url_for("processes.repair_request", request_id=asked.id), code=303)
        transact(lambda uow: uow.repairs.carry_out(plan, reason=typed.reason))
    except RepairRefused as refused:
        if not _was_done(plan, typed.reason):
            return _preview(instance_id, typed, refused=refused.verdict)
    flash(_("Done. What happened is told in the history."), "done")
    for words in stays:
        flash(words, "due")
    return redirect(url_for("processes.instance", instance_id=instance_id), code=303)


def preview(plan: RepairPlan) -> RepairVerdict:
    """Tell what would come of a repair; nothing is done, so the policy is asked when it is."""
    return composition().engine.preview_repair(plan)


def told(read: Reading, plan: RepairPlan, verdict: RepairVerdict) -> Told:
    """Return in words what comes of a repair: for whom work ends and begins, until when, and which data change."""
    run = read.instances.get(plan.instance_id)
    names = element_names(read.deployments.process(run.definition_id))
    groups = {group for one in (*verdict.ended, *verdict.opened) for group in _groups(one)}
    who = directory().group_titles(read.session, groups) if groups else {}
    times = {time.element_id for time in verdict.times}

    def waits(one: Waiting, due: dt.datetime | None) -> str:
        return " · ".join(
            [
                waiting_words(one.kind, place_words(one.element_id, one.items, names), due),
                *(who[group] for group in _groups(one)),
            ]
        )

    return Told(
        possible=verdict.possible,
        reasons=list(dict.fromkeys(obstacle_words(one, names) for one in verdict.obstacles)),
        ended=[*(waits(one, one.due_at) for one in verdict.ended), *_cancelled_inside(read, run, verdict)],
        opened=[waits(one, None if one.element_id in times else one.due_at) for one in verdict.opened],
        times=told_times(verdict.times, names),
        data=[words for step in plan.steps for words in _data(read, run, step, verdict)],
        ends=not verdict.obstacles and str(verdict.state) in {"completed", "cancelled"},
        stays=_stays(read, plan),
    )


def _cancelled_inside(read: Reading, run: Instance, verdict: RepairVerdict) -> Iterator[str]:
    """Yield the tasks that are cancelled in the processes which a run calls, where all runs of such a step end."""
    calls = Counter(one.element_id for one in verdict.ended if one.kind == "child")
    children = read.instances.find(parent_id=run.id, state=InstanceState.ACTIVE, limit=MOST_SHOWN) if calls else []
    running = Counter(one.parent_element_id for one in children)
    for child in children:
        if calls[child.parent_element_id or ""] >= running[child.parent_element_id]:
            for task in read.tasks.open_in(child.id, limit=MOST_SHOWN):
                whose = ", ".join(directory().group_titles(read.session, task.candidate_groups).values())
                yield " · ".join(filter(None, (_("The task “%(task)s” is cancelled", task=task.name), whose)))


def _stays(read: Reading, plan: RepairPlan) -> list[str]:
    corrected = {name: new for step in plan.steps if step.act is RepairAct.SET for name, new in step.variables.items()}
    return left_as_it_is(read, read.instances.get(plan.instance_id), corrected) if corrected else []


def _data(read: Reading, run: Instance, step: RepairStep, verdict: RepairVerdict) -> list[str]:
    """Return which data a step of a repair changes; what a skipped step would have said in the words of its form."""
    if not step.variables:
        return []
    values = RunValues.of(read, run)
    if step.act is not RepairAct.SKIP:
        return values.changes(step.variables)
    skipped = next((one.element_id for one in verdict.ended), None)
    known = told_data(step.variables, words_in(read.deployments.bundle(run.definition_id)).asked_at(skipped))
    rest = {one.name: step.variables[one.name] for one in known.rest}
    return [*(f"{line.label}: {', '.join(line.texts)}" for line in known.lines), *values.changes(rest)]


def _groups(waiting: Waiting) -> Sequence[str]:
    return waiting.task.candidate_groups if waiting.task is not None else ()


def title_of(read: Reading, found: Instance) -> str:
    """Return what a run is called: its plan, else its process."""
    subject = composition().panels.subjects(read, [found.business_key]) if found.business_key else {}
    if found.business_key and found.business_key in subject:
        return subject[found.business_key].title
    definition = read.deployments.get(found.definition_id)
    return found.business_key or definition.name or definition.key


def _was_done(plan: RepairPlan, reason: str) -> bool:
    """Tell whether this very repair has been done since its page was made: the same form was sent twice."""
    (step,) = plan.steps
    if step.act is RepairAct.END:
        return was_done(plan.instance_id, "instance_cancelled", reason=reason)
    if not was_done(plan.instance_id, "instance_repaired", reason=reason):
        return False
    with reading() as read:
        (latest,) = read.history.latest(plan.instance_id, limit=1, kinds=("instance_repaired",))
    steps: Any = latest.details["steps"]
    done = [(one["act"], one.get("to", "")) for one in steps]
    return latest.seq > (plan.revision or 0) and done == [(step.act, step.to)]


def _preview(
    instance_id: str, typed: TypedRun, *, changed: bool = False, refused: RepairVerdict | None = None
) -> str | tuple[str, int]:
    """Show what would come of it as the run stands now; `changed` since it was seen, or refused when it was to be."""
    verdict = preview(typed.plan(instance_id))
    if refused is not None and verdict.possible:
        flash(_("The plan has moved on since you looked. This is what would happen now."), "due")
    elif changed:
        flash(_("You have chosen something else since. Look at what would happen, then do it."), "due")
    with reading() as read:
        page = _show(read, instance_id, typed, verdict)
    is_well = verdict.possible and not typed.errors and not changed and refused is None
    return page if is_well else (page, 422)


def _show(read: Reading, instance_id: str, typed: TypedRun, verdict: RepairVerdict | None = None) -> str:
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
        unsaid=_unsaid(read, instance_id, typed),
        steps=steps_of(read.deployments.xml(found.definition_id), found.process_id),
        standing=standing_of(read, instance_id, late=stuck_elements(incidents)),
        incidents=_failed(read.jobs.find(instance_id=instance_id, limit=MOST_SHOWN), incidents, tokens, names),
        variables=described(found.variables),
        values=RunValues.of(read, found).lines(read, typed),
        times=_times(typed, verdict, names),
        told=told(read, typed.plan(instance_id), verdict) if verdict is not None else None,
        revision=verdict.revision if verdict is not None else 0,
        asks_second=verdict is not None and needs_second(read.session, typed.plan(instance_id)),
        is_alone=acts_alone(read),
        decided=[names[one] for one in sorted(_decided(read, instance_id) & {token.element_id for token in tokens})],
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


def _unsaid(read: Reading, instance_id: str, typed: TypedRun, *, only_chosen: bool = False) -> dict[str, Unsaid]:
    """Return what the steps at which a run stands would have asked."""
    run = read.instances.get(instance_id)
    decided = _decided(read, instance_id)
    tokens = [
        one
        for one in read.instances.tokens(instance_id)
        if one.element_id not in decided and (not only_chosen or one.id in typed.tokens)
    ]
    names = element_names(read.deployments.process(run.definition_id))
    return unsaid_at(read, run, tokens, names, typed=typed.answers, known=typed.said)


def _decided(read: Reading, instance_id: str) -> frozenset[str]:
    """Return the steps of a run's version at which somebody decides."""
    process = read.deployments.process(read.instances.get(instance_id).definition_id)
    return BodiesDecide(lawful_steps).tasks(process).union(read.repairs.deciding_calls(instance_id))


def _undecided(verdict: RepairVerdict) -> list[str]:
    return [one.element_id for one in verdict.obstacles if one.code is ObstacleCode.TIME_UNDECIDED]


def _times(typed: TypedRun, verdict: RepairVerdict | None, names: Mapping[str, str]) -> list[Pick]:
    """Return the times that would begin anew, each with what may become of it."""
    asked = dict.fromkeys(typed.times)
    if verdict is not None:
        asked = dict.fromkeys([*(one for one in asked if one in names), *_undecided(verdict)])
    options = {str(choice): words for choice, words in CHOICES.items()}
    return [Pick(f"{TIME}{one}", names[one], str(typed.times.get(one, "")), options) for one in asked if one in names]
