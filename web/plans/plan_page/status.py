"""Where a plan stands, in one sentence: what is waited for, from whom, since when, until when."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from flask_babel import ngettext

from web.core.display.signers import decision_skipped_by, skipped_by
from web.core.text import labels
from web.core.text.formatting import bangkok_date, came_late_words, clock_time, long_date, weekday_date
from web.core.text.translated_names import translated
from workflows.core.calendar import came_late, how_pressing
from workflows.organization.bodies import Body
from workflows.plans.queries import PlanPage, StepView
from workflows.plans.queries.registers import last_word
from workflows.plans.states import DocumentState, InputState
from workflows.plans.tracking.plan_status import INTAKE, REVIEW, WINDOW

DaysBetween = Callable[[dt.datetime, dt.datetime], int]
"""Working days after the day of one moment up to that of a later one."""

TitleOf = Callable[[str], str]
"""A candidate group in words."""


@dataclass(frozen=True, slots=True)
class Wait:
    """One thing that is waited for; the same step of several offices is one."""

    stage: str
    name: str
    groups: tuple[str, ...]
    whom: tuple[str, ...]
    holder: str  # who has taken it; empty while nobody has, or several hold it
    since: dt.datetime
    due: dt.datetime | None
    waited_days: int
    late_days: int
    left_days: int
    task_id: str  # the task, when the person may do it; else empty
    clock_of: str = ""  # the task whose due date this is
    is_side: bool = False  # the plan goes on without it

    @property
    def came_late(self) -> bool:
        """Tell whether its date had passed before it came; then `late_days` are those since it came."""
        return came_late(self.due, self.since)

    @property
    def is_late(self) -> bool:
        """Whether it arrived in time and is now at least one working day overdue."""
        return bool(self.late_days) and not self.came_late


@dataclass(frozen=True, slots=True)
class Onlooker:
    """What is known of the person who looks: the time, names, working days, and what is theirs to do."""

    now: dt.datetime
    title_of: TitleOf
    days: DaysBetween
    holders: Mapping[str, str]  # name by task
    doable: Collection[str]  # the tasks that are theirs to do
    side_steps: Collection[tuple[str, str]] = ()  # by process and element


def waits_of(steps: Sequence[StepView], onlooker: Onlooker) -> list[Wait]:
    """Return what is waited for, the most pressing first."""
    together: dict[tuple[str, str], list[StepView]] = {}
    for step in steps:
        together.setdefault((step.process_id, step.element_id), []).append(step)
    return pressing_first((_wait(same, onlooker) for same in together.values()), onlooker.now)


def owed_waits(page: PlanPage, onlooker: Onlooker) -> Iterator[Wait]:
    """Yield what a plan waits for by tasks that are not its own: a national body, the members that owe their input."""
    owing = (row for row in page.inputs if row.received_at is None or row.state == InputState.OFFERED)
    members = tuple(f"province_strategy@{row.province}" for row in owing)
    for pending in page.pending:
        groups, since = members if pending.step == INTAKE else pending.groups, pending.counted_from
        if pending.step == WINDOW or (pending.step and groups):
            yield Wait(
                stage=pending.stage,
                name=labels.pending_words(pending),
                groups=groups,
                whom=tuple(onlooker.title_of(group) for group in groups),
                holder="",
                since=pending.since,
                due=pending.due,
                waited_days=onlooker.days(pending.since, onlooker.now),
                late_days=onlooker.days(since, onlooker.now) if since else 0,
                left_days=onlooker.days(onlooker.now, since) if since else 0,
                task_id="",
            )


def pressing_first(waits: Iterable[Wait], now: dt.datetime) -> list[Wait]:
    """Return waits in the order of urgency, with side tasks last."""
    return sorted(waits, key=lambda wait: (wait.is_side, how_pressing(wait.due, wait.since, now)))


def headline_waits(waits: Sequence[Wait]) -> list[Wait]:
    """Return the main line's most urgent wait. During the review, both the unit and a national body can have one."""
    waits = [wait for wait in waits if not wait.is_side]
    return [*waits[:1], *(one for one in waits[1:] if one.stage == REVIEW == waits[0].stage)]


def sentence_of(page: PlanPage, waits: Sequence[Wait], *, now: dt.datetime) -> str:
    """Return the sentence that answers where the plan stands."""
    if headline_waits(waits):
        waiting = " ".join(sentence_of_wait(one, now=now) for one in headline_waits(waits))
        cabinet = last_word(page.decisions, {Body.CABINET}) if page.summary.awaits_circular else None
        if cabinet is None or not cabinet.consents:
            return waiting
        if instead := decision_skipped_by(cabinet):
            return f"{labels.label(labels.BODIES, cabinet.body)}: {instead} · {waiting}"
        return str(
            _("Cabinet has resolved: %(word)s. %(waiting)s", word=labels.decision_word(cabinet), waiting=waiting)
        )
    return _sentence_at_rest(page)


def _sentence_at_rest(page: PlanPage) -> str:
    """Say where a plan stands that waits for nobody."""
    if rejection := next((stage.rejection for stage in page.stages if stage.rejection), None):
        said = {"body": labels.label(labels.BODIES, rejection.body), "date": long_date(rejection.day)}
        ended = _("%(body)s did not approve the plan on %(date)s; it has ended in this cycle.", **said)
        return labels.closed_up(ended, rejection.body)
    state, handed_in = page.summary.state, long_date(page.sent_at)
    last = {DocumentState.ANNOUNCED: "announce", DocumentState.UNCHANGED: "sign_unchanged"}.get(DocumentState(state))
    if skipped := next((one for one in page.left_out if one.element_id == last), None):
        standing = labels.label(labels.PLAN_STANDINGS, page.summary.standing)
        return f"{standing} · {translated(skipped.name)}: {skipped_by(skipped)}"
    if page.summary.has_skipped_review and page.announced_on:
        return str(_("Published on %(date)s, although a review step was skipped.", date=long_date(page.announced_on)))
    ends: dict[str, str] = {
        DocumentState.PLANNED: _("Not started yet."),
        DocumentState.SUBMITTED: _("Handed in on %(date)s; waiting for the national review.", date=handed_in),
        DocumentState.ANNOUNCED: _("In force: published on %(date)s.", date=long_date(page.announced_on)),
        DocumentState.UNCHANGED: _(
            "The plan in force stays as it is in this cycle; this was reported on %(date)s.", date=handed_in
        ),
        DocumentState.REJECTED: _("Not approved; the reasons are in the history."),
    }
    return ends.get(state) or _(
        "The plan is %(state)s.", state=labels.label(labels.PLAN_STANDINGS, page.summary.standing)
    )


def sentence_of_wait(wait: Wait, *, now: dt.datetime) -> str:
    """Return “waiting for x by y, for n working days, due tomorrow”."""
    if len(wait.whom) > 1:
        what = ngettext(
            "Waiting for “%(step)s” by %(num)d office", "Waiting for “%(step)s” by %(num)d offices", len(wait.whom),
            step=wait.name,
        )  # fmt: skip
    elif wait.whom:
        what = _("Waiting for “%(step)s” by %(whom)s", step=wait.name, whom=wait.whom[0])
    else:
        what = _("Waiting for “%(step)s”", step=wait.name)
    since = waited_words(wait.since, wait.waited_days, now)
    return str(_("%(what)s, %(since)s, %(due)s.", what=what, since=since, due=due_words(wait, now=now)))


def due_words(wait: Wait, *, now: dt.datetime) -> str:
    """Return the due date of a wait as the end of a sentence."""
    if wait.due is None:
        return str(_("without a due date"))
    if wait.came_late:
        return came_late_words(0)  # the days since it came stand before it
    days = (bangkok_date(wait.due) - bangkok_date(now)).days
    if wait.due <= now and wait.late_days:
        return str(ngettext("%(num)d working day late", "%(num)d working days late", wait.late_days))
    if wait.due <= now:
        return str(_("due since %(time)s", time=clock_time(wait.due) if days == 0 else weekday_date(wait.due)))
    if days <= 1:
        return str(_("due tomorrow") if days else _("due today"))
    return str(_("due on %(date)s", date=weekday_date(wait.due)))


def waited_words(since: dt.datetime, working_days: int, now: dt.datetime) -> str:
    """Return how long a plan has waited, for its page and for the list of plans."""
    if bangkok_date(since) == bangkok_date(now):
        return str(_("since today"))
    if working_days == 0:
        return str(_("since %(date)s", date=weekday_date(since)))
    return str(ngettext("for %(num)d working day", "for %(num)d working days", working_days))


def standing_words(standing: str, stage: str) -> str:
    """Return a plan's status. The stored state "drafting" lasts until the submission, so its stage refines it."""
    by_stage = {
        "consultation": _("in consultation"),
        "committee": _("before the committee"),
        "submission": _("waiting for the signature"),
    }
    if standing == DocumentState.DRAFTING and stage in by_stage:
        return str(by_stage[stage])
    return labels.label(labels.PLAN_STANDINGS, standing)


def _wait(same: Sequence[StepView], onlooker: Onlooker) -> Wait:
    first = min(same, key=lambda step: how_pressing(step.due, step.opened_at, onlooker.now))
    since = first.opened_at
    groups = tuple(dict.fromkeys(group for step in same for group in step.groups))
    doable = [step.task_id for step in same if step.task_id in onlooker.doable]
    return Wait(
        stage=first.stage,
        name=translated(first.name),
        groups=groups,
        whom=tuple(onlooker.title_of(group) for group in groups),
        holder=onlooker.holders.get(first.task_id, "") if len(same) == 1 else "",
        since=since,
        due=first.due,
        waited_days=onlooker.days(since, onlooker.now),
        late_days=first.working_days_late,
        left_days=first.working_days_left,
        task_id=doable[0] if doable else "",
        clock_of=first.task_id,
        is_side=(first.process_id, first.element_id) in onlooker.side_steps,
    )
