"""What has happened to a plan, the latest first: steps done, decisions with edition and hash, editions, moved dates."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from flask_babel import gettext as _

from web.core.text import labels
from web.core.text.formatting import long_date, short_date
from web.core.text.translated_names import translated
from workflows.organization.bodies import Outcome
from workflows.plans.editions.required_files import SIGNINGS
from workflows.plans.queries import DueView, HandedIn, LeftOutView, PlanPage, StepView
from workflows.plans.queries.registers import SendingView
from workflows.plans.queries.rejection_answers import ANSWERS
from workflows.plans.queries.review.circulars import Circular
from workflows.plans.queries.review.custom_step_results import Check
from workflows.plans.states import StepState, Subject


@dataclass(frozen=True, slots=True)
class Happening:
    """One thing that happened; what does not apply is empty."""

    at: dt.datetime
    icon: str
    text: str
    actor: str = ""
    capacity: str = ""
    for_whom: str = ""  # where the actor was the substitute of a colleague
    outcome: str = ""
    word: str = ""  # of the outcome, where a body chose it
    remarks: Sequence[str] = ()
    correction: str = ""  # why it replaces an earlier version
    is_replaced: bool = False
    comment: str = ""
    edition: int | None = None
    hash: str = ""
    missing: str = ""  # names of the files without which it was sent on
    late_days: int = 0
    came_late: bool = False  # the days are those since it came
    left_out: LeftOutView | None = None  # nobody has decided
    weighty: bool = False  # a decision, a submission, a publication
    paper_id: int | None = None  # then `actor` recorded it, at the time `at`

    @property
    def alike(self) -> str:
        """What it has in common with its repeats; what was decided, said or sent on stands by itself."""
        is_distinct = self.weighty or self.outcome or self.comment or self.edition or self.for_whom or self.paper_id
        return "" if is_distinct else self.text


def history_of(
    page: PlanPage,
    calendar: Sequence[DueView],
    submissions: Sequence[HandedIn],
    circulars: Sequence[Circular],
    answers: Mapping[str, tuple[str, str]],
    *,
    substitutions: Mapping[str, str],
    checks: Sequence[Check],
    of_runs: Sequence[Happening],
) -> list[Happening]:
    """Return what has happened, the latest first; `answers` are word and reason of steps, by task."""
    decided = [*_circulars(page, circulars), *_decisions(page), *_left_out(page)]
    sent = _submissions(page, submissions)
    steps = [*_steps(page, page.steps, answers, checks), *of_runs, *_repairs(page)]
    found = [*decided, *_inputs(page), *steps, *_editions(page), *sent, *_moved_dates(calendar)]
    away = {(one.done_at, one.actor): substitutions[one.task_id] for one in page.steps if one.task_id in substitutions}
    found = [replace(one, for_whom=away[key]) if (key := (one.at, one.actor)) in away else one for one in found]
    # One request enters several papers at the same moment, each in the order of events.
    found = [*reversed([one for one in found if one.paper_id]), *(one for one in found if not one.paper_id)]
    return sorted(found, key=lambda happening: (happening.at, happening.paper_id or 0), reverse=True)


def between_decisions(
    page: PlanPage, circulars: Sequence[Circular], answers: Mapping[str, tuple[str, str]]
) -> list[Happening]:
    """Return the unit's answers to rejections and postponements, and the circulars, oldest first."""
    answering = [step for step in page.steps if step.element_id in ANSWERS]
    return sorted([*_steps(page, answering, answers), *_circulars(page, circulars)], key=lambda happening: happening.at)


def _decisions(page: PlanPage) -> Iterator[Happening]:
    for decision in page.decisions:
        if decision.is_receipt:
            text = _("The system has recorded the receipt of the letter that the plan is not revised")
            yield Happening(at=decision.at, icon="check-lg", text=str(text))
            continue
        body = labels.label(labels.BODIES, decision.body)
        text = _("%(body)s: whether to revise", body=body) if decision.subject == Subject.REVIEW else body
        if decision.meeting_date and not decision.meeting_no:
            text = f"{text} · {short_date(decision.meeting_date)}"
        elif decision.meeting_no:
            day = f" {short_date(decision.meeting_date)}" if decision.meeting_date else ""
            text = _("%(body)s, meeting %(number)s", body=text, number=f"{decision.meeting_no}{day}".strip())
        yield Happening(
            at=decision.at,
            icon="check-circle-fill" if decision.consents else "exclamation-triangle",
            text=str(text),
            actor=decision.actor,
            capacity=decision.capacity,
            outcome=decision.outcome,
            word=labels.decision_word(decision),
            remarks=decision.remarks,
            correction=decision.correction,
            is_replaced=decision.is_replaced,
            comment=decision.comment,
            edition=decision.edition,
            hash=decision.hash or "",
            left_out=decision.left_out,
            paper_id=decision.paper_id,
            weighty=True,
        )


def _circulars(page: PlanPage, circulars: Iterable[Circular]) -> Iterator[Happening]:
    if any(stage.paper for stage in page.stages if stage.code == "review"):
        return  # the decisions cite the letter
    for one in circulars:
        text = _("Cabinet's resolution was announced by circular %(number)s", number=one.number)
        if one.outcome == Outcome.SKIPPED:
            text = _("Circular %(number)s was sent without a resolution of cabinet", number=one.number)
        yield Happening(at=one.at, icon="send", text=str(text), actor=one.actor, capacity=one.capacity, weighty=True)


def _inputs(page: PlanPage) -> Iterator[Happening]:
    """Yield the closing of a cluster's intake, with whom it went without, and each input that came."""
    is_earlier = any(stage.paper for stage in page.stages if stage.code == "cluster_inputs")
    if page.inputs_closed_at is not None and not is_earlier:
        members = [row for row in page.inputs if not row.joined_after_closing]
        came = {row.province for row in members if row.received_at and not row.after_closing}
        without = dict.fromkeys(
            _("Province %(name)s", name=translated(row.name)) for row in members if row.province not in came
        )
        text = _("The intake was closed with the input of all provinces")
        if without:
            text = _("The intake was closed without the input of %(names)s", names=", ".join(without))
        yield Happening(at=page.inputs_closed_at, icon="check-lg", text=str(text), weighty=True)
    for row in page.inputs:
        if row.received_at is not None:
            text = _("Input received from %(name)s province", name=translated(row.name))
            late = f" · {_('after the cut-off date')}" if row.late else ""
            if row.in_time_but_closed:
                late = f" · {labels.IN_TIME_BUT_CLOSED}"
            yield Happening(
                at=row.received_at, icon="clock" if late else "check-lg", text=f"{text}{late}", paper_id=row.paper_id
            )


def _left_out(page: PlanPage) -> Iterator[Happening]:
    """Yield what was left out and is no decision on the plan itself."""
    told = {decision.left_out for decision in page.decisions}
    for one in page.left_out:
        if one not in told:
            yield Happening(
                at=one.at, icon="exclamation-triangle", text=translated(one.name), outcome=Outcome.SKIPPED,
                comment=one.reason, left_out=one, weighty=True,
            )  # fmt: skip


def _steps(
    page: PlanPage, steps: Sequence[StepView], answers: Mapping[str, tuple[str, str]], checks: Sequence[Check] = ()
) -> Iterator[Happening]:
    # Deciding is a step too: it was done in the transaction that recorded the decision, and is told once.
    told = {(decision.at, decision.actor, decision.paper_id) for decision in page.decisions}
    sent = {(sending.at, sending.actor, sending.element_id): sending for sending in page.sendings}
    checked = {one.task_id: one for one in checks}
    for step in steps:
        if step.state != StepState.DONE or step.done_at is None or (step.done_at, step.actor, step.paper_id) in told:
            continue
        sending = sent.get((step.done_at, step.actor or "", step.element_id))
        word, reason = answers.get(step.task_id, ("", ""))
        done = Happening(
            at=step.done_at,
            icon="check-lg" if sending is None else "send",
            text=translated(step.name),
            actor=step.actor or "",
            capacity=step.capacity or "",
            outcome=""
            if step.outcome in {None, Outcome.SIGN}
            else str(step.outcome),  # its name says that it is signed
            late_days=step.working_days_late,
            came_late=step.came_late,
            word=word,
            comment=sending.reason if sending is not None else reason,
            edition=sending.edition if sending is not None else None,
            hash=sending.hash if sending is not None else "",
            missing=_names(page, sending),
            paper_id=step.paper_id if step.actor else None,
        )
        yield _as_checked(done, checked[step.task_id]) if step.task_id in checked else done


def _as_checked(done: Happening, check: Check) -> Happening:
    """Return an added step with what it said, and on which edition; with an outcome it is told like a decision."""
    said = replace(done, word=check.word, comment=check.comment, edition=check.edition, hash=check.hash)
    if check.is_return:
        return replace(said, icon="exclamation-triangle", outcome=Outcome.RETURN, weighty=True)
    return replace(said, weighty=bool(check.outcome))


def _repairs(page: PlanPage) -> Iterator[Happening]:
    for sending in page.sendings:
        if not sending.element_id:
            yield Happening(
                at=sending.at,
                icon="send",
                text=str(_("An administrator put another edition before the body that decides")),
                actor=sending.actor,
                capacity=sending.capacity,
                comment=sending.reason,
                edition=sending.edition,
                hash=sending.hash,
            )


def _names(page: PlanPage, sending: SendingView | None) -> str:
    return labels.file_roles(sending.missing, page.summary.level) if sending is not None else ""


def _editions(page: PlanPage) -> Iterator[Happening]:
    for edition in page.editions:
        yield Happening(
            at=edition.created_at,
            icon="file-earmark-text",
            text=str(_("Edition %(number)s started", number=edition.number)),
            actor=edition.created_by,
            capacity=edition.capacity,
            comment=edition.note,
        )


def _submissions(page: PlanPage, submissions: Sequence[HandedIn]) -> Iterator[Happening]:
    for one in submissions:
        text = _("Handed in, letter %(number)s", number=one.letter) if one.letter else _("Handed in")
        without = next((_names(page, sending) for sending in page.sendings if sending.at == one.at), "")
        paper_id = next(
            (step.paper_id for step in reversed(page.steps) if step.element_id in SIGNINGS and step.done_at == one.at),
            None,
        )
        yield Happening(at=one.at, icon="send", text=str(text), missing=without, weighty=True, paper_id=paper_id)


def _moved_dates(calendar: Iterable[DueView]) -> Iterator[Happening]:
    for due in calendar:
        for moved in due.reissues:
            text = _(
                "“%(step)s” is due on %(new)s instead of %(old)s",
                step=translated(due.name), new=long_date(moved.new_due), old=long_date(moved.old_due),
            )  # fmt: skip
            yield Happening(
                at=moved.at,
                icon="calendar-event",
                text=str(text),
                actor=moved.actor,
                capacity=moved.capacity,
                comment=f"{moved.reason} ({moved.order_ref})",
            )
