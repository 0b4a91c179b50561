"""Describes in words what a repair would do, or has done.

For the tasks that the repair ends, administrators learn who has them and what their body last decided. For a corrected
value, they learn what the instance has already derived from it and keeps: assignees, due dates and paths.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from engine import (
    Expression,
    Instance,
    InstanceState,
    ObstacleCode,
    Process,
    RepairAct,
    RepairPlan,
    RepairStep,
    RepairVerdict,
    Task,
    TaskFilter,
    Waiting,
    expressions_in,
)
from web.core.composition import Reading, composition, directory, evaluate
from web.core.display.instance_labels import element_names
from web.core.text import labels
from web.core.text.formatting import short_date
from web.core.text.translated_names import translated
from web.processes.migrations.labels import told_times
from web.processes.repairs.signatures import Signer, awaited_signers, goes_unsigned
from web.processes.repairs.values import RunValues
from web.processes.text.expressions.instance_data import told_data, words_in
from web.processes.text.repairs import obstacle_words, place_words, waiting_words
from web.processes.text.step_order import steps_before
from workflows.organization.bodies import Outcome
from workflows.organization.roles import split_group
from workflows.plans.editions.lifecycle import find_document, get_document
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.paper_records.external_decisions import bodies_ahead
from workflows.plans.queries.registers import DecisionView, decisions_of, last_word
from workflows.plans.rules.paper_source import RECORD_LETTER

MOST_TASKS = 200
Values = Mapping[str, object]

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
    ends: bool  # the whole plan, not just a process that works for it
    stays: Sequence[str] = ()  # what was taken from a value that is corrected
    unsigned: Sequence[str] = ()  # what leaves the unit without a signature
    signers: Sequence[Signer] = ()  # whom it would pass over
    at_stake: Sequence[str] = ()  # of the tasks that end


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
    leaves_out = any(step.act is RepairAct.LEAVE_OUT for step in plan.steps)
    passes_over = leaves_out or any(one.code is ObstacleCode.DECIDED_THERE for one in verdict.obstacles)
    tasks = [read.tasks.get(one.task.id) for one in verdict.ended if one.task is not None]
    passed = [words for task in tasks for words in undecided(read, task)] if leaves_out else []
    finishes = not verdict.obstacles and str(verdict.state) in {"completed", "cancelled"}
    ends = finishes and _is_whole_plan(read, run)
    follows = [_what_follows(run, leaves_out=leaves_out)] if finishes and not ends else []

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
        opened=[waits(one, None if one.element_id in times else one.due_at) for one in verdict.opened] + follows,
        times=told_times(verdict.times, names),
        data=[words for step in plan.steps for words in _data(read, run, step, verdict)],
        ends=ends,
        stays=what_stays(read, plan),
        unsigned=goes_unsigned(read, run, {one.element_id for one in verdict.ended}) if leaves_out else (),
        signers=awaited_signers(read, run.id) if passes_over else (),
        at_stake=[*passed, *taken_by(read, tasks)],
    )


def _what_follows(run: Instance, *, leaves_out: bool) -> str:
    """Say what follows the end of a called process. The verdict covers only the repaired run."""
    if leaves_out and run.process_id == RECORD_LETTER[0]:
        return str(_("The planners get the task to announce the plan."))
    return str(_("This part is finished, and the process that started it continues."))


def _is_whole_plan(read: Reading, run: Instance) -> bool:
    document = find_document(read.session, run.business_key or "")
    return run.parent_id is None or (document is not None and str(document.process_instance_id) == run.id)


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


def what_stays(read: Reading, plan: RepairPlan) -> list[str]:
    """Return in words what a run has taken from the values that a repair corrects, and keeps."""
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


def taken_by(read: Reading, tasks: Sequence[Task]) -> list[str]:
    """Return in words who has taken any of these tasks."""
    taken = [(one.name, one.assignee) for one in tasks if one.assignee]
    names = directory().names_then(read.session, {who for _name, who in taken})
    return [
        _("%(who)s has claimed “%(task)s” and may be working on it.", who=names.shown(who, read.now), task=name)
        for name, who in dict.fromkeys(taken)
    ]


def undecided(read: Reading, task: Task) -> Iterator[str]:
    """Yield which edition lies before a task, and its body's last word; of an agenda only the plans it was against."""
    if (task.process_id, task.element_id) == RECORD_LETTER:
        ahead = bodies_ahead(get_document(read.session, task.business_key or ""))
        names = ", ".join(labels.label(labels.BODIES, body) for body in ahead)
        yield _("The review of each of these bodies is recorded as skipped: %(bodies)s", bodies=names)
        return
    editions = editions_before(read.session, task)
    bodies = {split_group(group)[0] for group in task.candidate_groups}
    plans = composition().panels.subjects(read, sorted(editions))
    for key, number in editions.items():
        decisions = decisions_of(read.session, get_document(read.session, key))
        last = last_word([one for one in decisions if one.edition and one.outcome != Outcome.SKIPPED], bodies)
        if len(editions) == 1 or (last is not None and not last.consents):
            whose = f"{plans[key].title}: " if key != task.business_key else ""
            yield whose + _("Edition %(number)s continues without “%(task)s”.", number=number, task=task.name)
            if last is not None:
                yield _said(last)


def _said(last: DecisionView) -> str:
    said = _(
        "The last decision of %(body)s on this plan was “%(outcome)s”, on edition %(number)s (%(date)s).",
        body=labels.label(labels.BODIES, last.body),
        outcome=labels.decision_words(last),
        number=last.edition,
        date=short_date(last.meeting_date or last.at),
    )
    return " ".join(filter(None, (labels.closed_up(said, last.body), last.comment and f"“{last.comment}”")))


def left_as_it_is(read: Reading, run: Instance, corrected: Values) -> list[str]:
    """Return in words what would have come otherwise with these values, and how that is put right."""
    process = read.deployments.process(run.definition_id)
    standing = list(dict.fromkeys(token.element_id for token in read.instances.tokens(run.id)))
    said = [*_read_by_nothing(read, run, process, corrected), *_written_anew(process, standing, corrected)]
    for listed in read.tasks.find(TaskFilter(instance_id=run.id), limit=MOST_TASKS):
        settings = process.elements[listed.element_id].user_task
        if settings is None:
            continue
        texts = (settings.candidate_groups, settings.candidate_users, settings.assignee, settings.due_date)
        if any(_reads(text, corrected) for text in texts):
            task = read.tasks.get(listed.id)
            changed = [_changes(text, task.variables, corrected) for text in texts]
            if any(changed[:-1]):
                said += _of_doers(read, task, settings.candidate_groups, corrected)
            if changed[-1]:
                said.append(
                    _("The due date of “%(step)s” was taken from this value, and stays.", step=translated(task.name))
                )
    names = element_names(process)
    for step in dict.fromkeys(one for here in standing for one in steps_before(process, here)[1:]):
        conditions = (process.flows[flow].condition for flow in process.elements[step].outgoing)
        if any(_changes(text, run.variables, corrected) for text in conditions):
            words = _(
                "The path at “%(step)s” depends on this value. A path that was taken there stays; to change it, move "
                "the case to another step afterwards.",
                step=names.get(step, step),
            )
            said.append(words)
    return list(dict.fromkeys(said))


def _read_by_nothing(read: Reading, run: Instance, process: Process, corrected: Values) -> Iterator[str]:
    """Yield the new values that nothing in the version names; a process that is handed all may read them."""
    if any(one.call and one.call.propagate_all_parent_variables for one in process.elements.values()):
        return
    files = read.deployments.bundle(run.definition_id).files.values()
    texts = [text for _at, _place, text in expressions_in(process)]
    texts += [file.content.decode(errors="replace") for file in files if file.kind != "diagram"]
    for name in corrected:
        if name not in run.variables and not any(name in text for text in texts):
            yield _(
                "No condition, step, form or table of this process reads “%(name)s”: this does not affect the case's "
                "path. Check the name; to continue without a step, skip that step.",
                name=name,
            )


def _written_anew(process: Process, standing: Sequence[str], corrected: Values) -> Iterator[str]:
    names = element_names(process)
    for step in standing:
        for output in process.elements[step].outputs:
            if output.target in corrected and not _reads(output.source, corrected):
                yield _(
                    "Completing “%(step)s” will overwrite this correction.",
                    step=names.get(step, step),
                )


def _of_doers(read: Reading, task: Task, groups: Expression | None, corrected: Values) -> Iterator[str]:
    found = evaluate(groups.text, {**task.variables, **corrected}) if groups is not None and groups.is_feel else None
    new = [one for one in (found if isinstance(found, list) else [found]) if isinstance(one, str)]
    if set(new) == set(task.candidate_groups) and not _changes(groups, task.variables, corrected):
        new = []
    titles = directory().group_titles(read.session, {*new, *task.candidate_groups})
    if new and not (task.candidate_groups or task.candidate_users or task.assignee):
        whom = ", ".join(titles[one] for one in new)
        yield _(
            "“%(step)s” has had no assignee so far: with this value it goes to %(new)s.",
            step=translated(task.name),
            new=whom,
        )
        return
    yield _(
        "The assignee of “%(step)s” was taken from this value: the task stays with %(old)s. To give it to %(new)s, "
        "choose “Repeat a step” for this step afterwards.",
        step=task.name,
        old=", ".join(titles[one] for one in task.candidate_groups) or _("the current assignee"),
        new=", ".join(titles[one] for one in new) or _("the new assignee"),
    )


def _reads(text: Expression | None, values: Values) -> bool:
    return text is not None and text.is_feel and any(name in text.text for name in values)


def _changes(text: Expression | None, known: Values, corrected: Values) -> bool:
    if text is None or not _reads(text, corrected):
        return False
    return evaluate(text.text, known) != evaluate(text.text, {**known, **corrected})
