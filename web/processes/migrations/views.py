"""Running plans go on by another version: places are picked, times decided, each is tried out, then they may go."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

from flask import abort, flash, redirect, render_template, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.datastructures import MultiDict
from werkzeug.wrappers import Response

from engine import (
    ElementKind,
    Instance,
    InstanceNotFound,
    InstanceState,
    InvalidArgument,
    MigrationPlan,
    MigrationPromise,
    MigrationVerdict,
    Obstacle,
    ObstacleCode,
    Process,
    ProcessDefinition,
    StateConflict,
    TimeChoice,
    VersionGetsStuck,
)
from web.core.composition import Reading, reading, transact
from web.core.display.instance_labels import element_names, picked_names
from web.core.error_pages.error_messages import ERROR_MESSAGES
from web.core.forms.repair_fields import reason_problem
from web.core.http.double_submit import key_of
from web.core.permissions.route_guards import requires_role
from web.processes.blueprint import blueprint
from web.processes.drafts.impact import under_way
from web.processes.migrations.labels import CHOICES, StepLine, reason, step_lines, told_times
from web.processes.migrations.missing_values import Lacking
from web.processes.text.instance_rows import RunLine, run_lines
from workflows.organization.roles import ADMINISTRATOR

RUNS_SHOWN: Final = 100
VERSIONS_SHOWN: Final = 50
_PLACE, _TIME, _PROMISE = "place:", "time:", "promise:"
_UNPLACED: Final = frozenset({ObstacleCode.NO_PLACE, ObstacleCode.UNKNOWN_ELEMENT, ObstacleCode.KIND_CHANGED})
_GOING: Final = (InstanceState.ACTIVE, InstanceState.SUSPENDED)


@dataclass(frozen=True, slots=True)
class Pick:
    """A step of the old version, or a time of the new one, for which something is to be chosen."""

    field: str
    name: str
    chosen: str
    options: Mapping[str, str | LazyString]

    @property
    def stays_put(self) -> bool:
        """Tell whether a step goes to the one of the same name, so that there is nothing to think about."""
        return self.options.get(self.chosen) == self.name


@dataclass(frozen=True, slots=True)
class Verdict:
    """What becomes of one running plan, in words."""

    run: RunLine
    moves: bool
    reasons: Sequence[str] = ()
    times: Sequence[str] = ()
    steps: Sequence[StepLine] = ()
    asks: bool = False  # nothing is in its way but questions that are not answered yet
    lacks: Sequence[str] = ()  # values that steps of the new version need
    promise: str = ""  # what this preview says, which the confirmation sends back


@dataclass(frozen=True, slots=True)
class MigrationPage:
    """Everything that the page shows."""

    source: ProcessDefinition
    target: ProcessDefinition | None
    versions: Sequence[ProcessDefinition]
    places: Sequence[Pick] = ()
    times: Sequence[Pick] = ()
    verdicts: Sequence[Verdict] = ()
    rest: int = 0  # plans of this version that are not shown
    seen: int = 0  # the latest act: a form that is sent again still names it
    suggested: Sequence[tuple[str, str]] = ()  # the preselected fields, which the confirmation must send too

    @property
    def moving(self) -> int:
        """How many can go over."""
        return sum(verdict.moves for verdict in self.verdicts)

    @property
    def asking(self) -> int:
        """How many wait for an answer."""
        return sum(verdict.asks for verdict in self.verdicts)


@blueprint.get("/processes/<int:definition_id>/migrate")
@requires_role(ADMINISTRATOR)
def migration(definition_id: int) -> str:
    """Choose where the running plans of a version go, and see for each whether it can."""
    with reading() as read:
        page = _build(read, read.deployments.get(definition_id), request.args)
        return render_template("processes/migration.html", page=page, sent=_sent(request.args), problem="", reason="")


@blueprint.post("/processes/<int:definition_id>/migrate")
@requires_role(ADMINISTRATOR)
def migrate(definition_id: int) -> Response | tuple[str, int]:
    """Let the chosen plans go over, however many they are: a worker moves one after another."""
    runs, shown, rest = request.form.getlist("run"), request.form.getlist("shown"), bool(request.form.get("rest"))
    why = request.form.get("reason", "").strip()
    with reading() as read:
        source = read.deployments.get(definition_id)
        target = _target(read, source, request.form)
        problem = _problem(target, why, is_any=rest or bool(runs))
        if target is None or problem:
            page = _build(read, source, request.form)
            sent = _sent(request.form)
            return render_template("processes/migration.html", page=page, sent=sent, problem=problem, reason=why), 422
        plan = _plan(read, source, target, request.form)
        promises = _promises(read, plan, runs, request.form)
    key = key_of("migrate", current_user.person_id, plan.id, sorted(runs), rest, why, request.form.get("seen", ""))
    chosen: dict[str, Any] = {"without": set(shown) - set(runs)} if rest else {"only": runs}
    chosen["promises"] = promises
    try:
        transact(lambda uow: uow.migration_batches.begin(plan, **chosen, reason=why, idempotency_key=key))
    except (InstanceNotFound, StateConflict):
        flash(_("None of these cases runs on this version any more: nothing was changed."), "due")
    return redirect(url_for("processes.moved", definition_id=definition_id), code=303)


@blueprint.post("/processes/runs/<instance_id>/undo-migration")
@requires_role(ADMINISTRATOR)
def undo_migration(instance_id: str) -> Response:
    """Bring a plan back to the version before, while it has not moved on."""
    try:
        transact(lambda uow: uow.migrations.undo(instance_id))
        flash(_("The case is back in the previous version, with all its dates."), "done")
    except VersionGetsStuck as error:
        flash(str(ERROR_MESSAGES[error.code]), "late")
    except StateConflict:
        flash(_("The case has moved on since, or is back already: nothing was changed."), "late")
    return redirect(url_for("processes.instance", instance_id=instance_id), code=303)


def _problem(target: ProcessDefinition | None, why: str, *, is_any: bool) -> str:
    """Return what is wrong with what was sent; empty when nothing is."""
    found = {
        _("Choose a different target version."): target is None,
        _("Choose at least one case that can be migrated."): not is_any,
    }
    return next((str(words) for words, is_so in found.items() if is_so), reason_problem(why))


# -- the plan -------------------------------------------------------------------------------------------------------


def _target(read: Reading, source: ProcessDefinition, sent: MultiDict[str, str]) -> ProcessDefinition | None:
    """Return the version that was chosen, else the newest; None where that is the same."""
    chosen = sent.get("to", type=int)
    found = read.deployments.latest(source.key) if chosen is None else read.deployments.get(chosen)
    if found.key != source.key:
        abort(404)
    return None if found.id == source.id else found


def _plan(
    read: Reading, source: ProcessDefinition, target: ProcessDefinition, sent: MultiDict[str, str]
) -> MigrationPlan:
    """Return the plan as it is proposed, with what was picked and decided on the page."""
    old, new = read.deployments.process(source.id), read.deployments.process(target.id)
    places = {
        name.removeprefix(_PLACE): value or None
        for name, value in sent.items()
        if name.removeprefix(_PLACE) in old.elements and name.startswith(_PLACE) and value in {"", *new.elements}
    }
    times = {
        name.removeprefix(_TIME): TimeChoice(value)
        for name, value in sent.items()
        if name.startswith(_TIME) and name.removeprefix(_TIME) in new.elements and value in set(TimeChoice)
    }
    return read.migrations.propose(source.id, target.id).edited(places, times)


def _promises(
    read: Reading, plan: MigrationPlan, runs: Iterable[str], sent: MultiDict[str, str]
) -> dict[str, MigrationPromise]:
    """Return what the page promised for each chosen case. For a form without promises, the present preview counts."""
    promises = {}
    for run in runs:
        if text := sent.get(f"{_PROMISE}{run}"):
            try:
                promises[run] = MigrationPromise.from_text(text)
            except InvalidArgument:
                abort(400)
            continue
        with suppress(InstanceNotFound):
            verdict = read.migrations.try_out(plan, run)
            if verdict.moves:
                promises[run] = verdict.promise
    return promises


def _sent(sent: MultiDict[str, str]) -> list[tuple[str, str]]:
    """Return what was chosen, to be sent along."""
    return [(name, value) for name, value in sent.items() if name in ("to", "only") or name.startswith((_PLACE, _TIME))]


# -- the page -------------------------------------------------------------------------------------------------------


def _build(read: Reading, source: ProcessDefinition, sent: MultiDict[str, str]) -> MigrationPage:
    versions = read.deployments.find(process_id=source.key, limit=VERSIONS_SHOWN)
    others = [version for version in versions if version.id != source.id]
    target = _target(read, source, sent)
    if target is None:
        return MigrationPage(source, None, others)
    plan = _plan(read, source, target, sent)
    runs = _runs(read, source, sent.get("only", ""))
    verdicts = [read.migrations.try_out(plan, run.id) for run in runs]
    steps = list(_asked_steps(plan, verdicts, sent))
    following = read.migrations.successors(source.id, target.id)
    destinations = read.migrations.suggested_destinations(plan, verdicts)
    if suggested := {one: to for one, to in destinations.items() if f"{_PLACE}{one}" not in sent}:
        plan = plan.edited(suggested)
        verdicts = [read.migrations.try_out(plan, run.id) for run in runs]
    old, new = read.deployments.process(source.id), read.deployments.process(target.id)
    same = read.migrations.propose(source.id, target.id).elements
    return MigrationPage(
        source,
        target,
        others,
        _places((old, new), plan, steps, same=same, following=following),
        _times(new, plan, verdicts, sent),
        _told(
            read,
            runs,
            verdicts,
            (element_names(old), element_names(new)),
            sent,
            lacking=Lacking(read, source.id, target.id),
        ),
        rest=max(0, under_way(read, source.key).get(source.id, 0) - len(runs)),
        seen=next((batch.id for batch in read.migration_batches.find(source.id, limit=1)), 0),
        suggested=[(f"{_PLACE}{step}", to) for step, to in suggested.items()],
    )


def _runs(read: Reading, source: ProcessDefinition, only: str) -> list[Instance]:
    """Return the running plans of a version, or only the one whose page has linked here."""
    if only:
        run = read.instances.get(only)
        if run.process_id != source.key:
            abort(404)
        return [run]
    pages = (read.instances.find(definition_id=source.id, state=state, limit=RUNS_SHOWN) for state in _GOING)
    return [run for page in pages for run in page][:RUNS_SHOWN]


def _places(
    versions: tuple[Process, Process],
    plan: MigrationPlan,
    steps: Iterable[str],
    *,
    same: Mapping[str, str],
    following: Mapping[str, str],
) -> list[Pick]:
    """Return the choices for these steps. Only a removed step can go to another step that both versions have."""
    old, new = versions
    names, targets, existing = picked_names(old), picked_names(new), set(same.values())
    picks = []
    for step in (old.elements[one] for one in dict.fromkeys(steps) if one in old.elements):
        chosen = plan.elements.get(step.id, "")
        offered = {
            one.id: targets[one.id]
            for one in new.elements.values()
            if one.id in (chosen, same.get(step.id), following.get(step.id))
            or (one.kind is step.kind and one.id not in existing)
            or (one.kind is step.kind is ElementKind.USER_TASK and step.id not in same)
        }
        options = {"": _("nowhere: do not migrate cases at this step"), **offered}
        picks.append(Pick(f"{_PLACE}{step.id}", names[step.id], chosen, options))
    return picks


def _asked_steps(plan: MigrationPlan, verdicts: Iterable[MigrationVerdict], sent: MultiDict[str, str]) -> Iterator[str]:
    """Yield the steps that already have a choice, so that a refused one can be changed, and those where plans wait."""
    yield from (name.removeprefix(_PLACE) for name in sent if name.startswith(_PLACE))
    for verdict in verdicts:
        yield from (step for step, _place in verdict.steps if step in plan.elements)
        yield from (each.element_id for each in verdict.obstacles if each.code in _UNPLACED)


def _times(
    new: Process, plan: MigrationPlan, verdicts: Iterable[MigrationVerdict], sent: MultiDict[str, str]
) -> list[Pick]:
    """Return the times that run in these plans and that the new version says otherwise; all others are kept."""
    asked = {
        each.to: None for verdict in verdicts for each in verdict.obstacles if each.code is ObstacleCode.TIME_UNDECIDED
    }
    asked |= dict.fromkeys(one for one in plan.times if f"{_TIME}{one}" in sent)
    names = element_names(new)
    options = {str(choice): words for choice, words in CHOICES.items()}
    return [Pick(f"{_TIME}{one}", names[one], str(plan.times.get(one, "")), options) for one in asked]


def _told(
    read: Reading,
    runs: Sequence[Instance],
    verdicts: Sequence[MigrationVerdict],
    names: tuple[Mapping[str, str], Mapping[str, str]],
    sent: MultiDict[str, str],
    *,
    lacking: Lacking,
) -> list[Verdict]:
    old, new = names

    def is_question(found: Obstacle) -> bool:
        is_unplaced = found.code is ObstacleCode.NO_PLACE and f"{_PLACE}{found.element_id}" not in sent
        return is_unplaced or found.code is ObstacleCode.TIME_UNDECIDED

    return [
        Verdict(
            line,
            verdict.moves,
            list(dict.fromkeys(reason(obstacle, old, new) for obstacle in verdict.obstacles)),
            told_times(verdict.times, new),
            step_lines(verdict, old, new),
            asks=not verdict.moves and all(map(is_question, verdict.obstacles)),
            lacks=lacking.of(read, verdict),
            promise=lacking.promise(verdict).to_text() if verdict.moves else "",
        )
        for line, verdict in zip(run_lines(read, runs), verdicts, strict=True)
    ]
