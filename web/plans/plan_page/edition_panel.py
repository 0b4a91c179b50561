"""The edition on which a task decides, above its form: its files, and what whoever decides must know of them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final

from engine import Task
from workflows.organization.bodies import SIGNERS, Body, Outcome
from workflows.plans.consultation.consultations import TAKEN
from workflows.plans.consultation.unamended_drafts import with_the_draft_of
from workflows.plans.editions.required_files import COMMITTEE, DECIDING, SIGNING
from workflows.plans.queries import PlanPage
from workflows.plans.queries.notice_period import MeetingNotice
from workflows.plans.queries.registers import DecisionView, EditionView, SendingView, last_word
from workflows.plans.queries.rounds import ConsultationView
from workflows.plans.rules.steps import CORRECTING
from workflows.plans.states import NATIONAL, Sector, Subject, uninvited

_COMMITTEES: Final = frozenset({Body.PROVINCE_COMMITTEE, Body.CLUSTER_COMMITTEE})


@dataclass(frozen=True, slots=True)
class Decided:
    """An edition as it lies before a task, or lay there when the task ended."""

    number: int
    edition: EditionView | None  # None: it is not for this reader
    others: tuple[EditionView, ...]
    explained: tuple[SendingView, ...]  # why it went on without files, or in the place of the resolved one
    resolution: DecisionView | None  # the committee's last one, where that is on another edition or a skip went past it
    passed_over: DecisionView | None  # the committee was skipped on this edition, or on the last that came to it
    unchanged: SendingView | None  # it comes to an added step once more with the very same files
    unamended: int  # opinions that were accepted in a consultation on the very draft of this edition
    unheard: dict[int, list[Sector]]  # for whoever signs the submission
    unsigned: DecisionView | None  # its signature was skipped
    wanted_back: tuple[str, dt.date] | None  # the body that has returned the plan, and by when
    signed_at: dt.datetime | None
    ended_at: dt.datetime | None
    has_gone_on: bool  # it was decided on after the task


def decided_in(page: PlanPage, task: Task, number: int) -> Decided:
    """Return an edition of a plan with what was known of it while a task was open."""
    ended = task.ended_at
    decisions = [one for one in page.decisions if one.edition and one.stands and (ended is None or one.at <= ended)]
    sendings = [one for one in page.sendings if one.edition == number and (ended is None or one.at <= ended)]
    signatures = [
        one.at for one in decisions if one.body in SIGNERS and one.edition == number and one.outcome != Outcome.RETURN
    ]
    leaves_the_unit = task.element_id == SIGNING or task.business_key != page.summary.plan_key
    edition = next((one for one in page.editions if one.number == number), None)
    last = last_resolved(decisions) if leaves_the_unit else None
    passed_over = _skipped_last(decisions, number) if leaves_the_unit else None
    resolution = last if last and (last.edition != number or (passed_over and not last.consents)) else None
    explained = [one for one in _last_way(sendings) if one.missing or (one.reason and resolution is not None)]
    if task.element_id == SIGNING and ended is None and edition is not None and not edition.missing:
        explained = [sending for sending in explained if sending.element_id != COMMITTEE]
    signed = last_word([one for one in decisions if one.edition == number], SIGNERS)
    is_unsigned = signed is not None and signed.outcome == Outcome.SKIPPED and task.element_id != SIGNING
    return Decided(
        number=number,
        edition=edition,
        others=tuple(one for one in page.editions if one.number != number),
        explained=tuple(explained) if edition is not None else (),
        resolution=resolution,
        passed_over=passed_over,
        unchanged=_unchanged(page, task) if edition is not None else None,
        unamended=_unamended(page, task, number),
        unheard=unheard_sectors(page.consultations, number) if task.element_id == SIGNING else {},
        unsigned=signed if is_unsigned and leaves_the_unit else None,
        wanted_back=_wanted_back(page, task, decisions),
        signed_at=signatures[-1] if signatures else None,
        ended_at=ended,
        has_gone_on=ended is not None and any(one.edition == number and one.at > ended for one in page.decisions),
    )


def sent_without(sendings: Sequence[SendingView], number: int) -> list[SendingView]:
    """Return where an edition went on, on its last way, without files that were asked for."""
    return [one for one in _last_way([one for one in sendings if one.edition == number]) if one.missing]


def short_notices(consultations: Sequence[ConsultationView], number: int) -> list[MeetingNotice]:
    """Return the notices that were too short, of the consultations on an edition and on those before it."""
    rounds = (one for one in consultations if (one.edition or 0) <= number)
    return [one.notice for one in rounds if one.notice is not None and one.notice.is_short]


def unheard_sectors(consultations: Sequence[ConsultationView], number: int) -> dict[int, list[Sector]]:
    """Return by round, up to an edition, the sectors of which nobody was invited and nobody came."""
    rounds = (one for one in consultations if (one.edition or 0) <= number and one.sectors)
    had = {one.round: {count.sector for count in one.sectors} for one in rounds}
    return {at: lacks for at, its in had.items() if (lacks := uninvited(its))}


def went_unsigned(decisions: Sequence[DecisionView], number: int) -> bool:
    """Tell whether the signature of an edition was skipped: no signer has put on record which papers it lacks."""
    last = last_word([one for one in decisions if one.edition == number], SIGNERS)
    return last is not None and last.outcome == Outcome.SKIPPED


def sent_unresolved(page: PlanPage) -> int | None:
    """Return the edition that was last handed in, where no resolution of the unit's committee consents to it."""
    standing = [one for one in page.decisions if one.edition and one.stands and one.subject != Subject.REVIEW]
    went = [one for one in standing if one.body in SIGNERS and one.outcome in (Outcome.SIGN, Outcome.SKIPPED)]
    if not went:
        return None
    resolved = [one for one in standing if one.body in _COMMITTEES and one.edition == went[-1].edition]
    is_resolved = resolved and resolved[-1].consents and resolved[-1].outcome != Outcome.SKIPPED
    return None if is_resolved else went[-1].edition


def last_resolution(page: PlanPage) -> DecisionView | None:
    """Return the last word of the unit's committee on any edition."""
    return last_word([one for one in page.decisions if one.edition and one.subject != Subject.REVIEW], _COMMITTEES)


def last_resolved(decisions: Sequence[DecisionView]) -> DecisionView | None:
    """Return the last thing that the unit's committee has itself said of an edition."""
    return last_word([one for one in decisions if one.edition and one.outcome != Outcome.SKIPPED], _COMMITTEES)


def committee_skipped(decisions: Sequence[DecisionView], edition: int | None) -> DecisionView | None:
    """Return the skip that stands instead of the committee's resolution on an edition."""
    last = last_word([one for one in decisions if one.edition and one.edition == edition], _COMMITTEES)
    return last if last is not None and last.outcome == Outcome.SKIPPED else None


def _skipped_last(decisions: Sequence[DecisionView], number: int) -> DecisionView | None:
    """Return that skip of the last edition, up to this one, that came to the committee."""
    had = [one.edition for one in decisions if one.body in _COMMITTEES and one.edition and one.edition <= number]
    return committee_skipped(decisions, max(had, default=None))


def _wanted_back(page: PlanPage, task: Task, decisions: list[DecisionView]) -> tuple[str, dt.date] | None:
    """Return to the unit's own deciders who has returned the plan, and the day that its writers were given."""
    last = last_word(decisions, NATIONAL) if task.business_key == page.summary.plan_key and not task.ended_at else None
    if last is None or last.outcome != Outcome.RETURN:
        return None
    dues = (one.due for one in page.steps if one.element_id == CORRECTING and one.opened_at >= last.at)
    day = next(filter(None, dues), last.fix_by)
    return (last.body, day) if day else None


def _unchanged(page: PlanPage, task: Task) -> SendingView | None:
    """Return the sending that brings an added step the files that it has had before; bodies have their dossier."""
    if task.element_id in DECIDING or task.business_key != page.summary.plan_key:
        return None
    same = (one for one in page.steps if (one.process_id, one.element_id) == (task.process_id, task.element_id))
    before = [one.done_at for one in same if one.task_id != task.id and one.done_at and one.done_at <= task.created_at]
    sent = [one for one in page.sendings if one.element_id != SIGNING and one.at <= task.created_at]
    sent = _by_writers(sent)
    if not before or not sent[1:] or sent[-1].at < before[-1]:
        return None
    return sent[-1] if sent[-1].hash == sent[-2].hash else None


def _unamended(page: PlanPage, task: Task, number: int) -> int:
    """Return, to the unit's own deciders, how many opinions were accepted in closed rounds on an edition's draft."""
    if task.business_key != page.summary.plan_key or not any(round_.closed_at for round_ in page.rounds):
        return 0
    closed = (one for one in page.consultations if one.closed_at is not None and one.closed_at <= task.created_at)
    same = with_the_draft_of(number, ((one.number, file) for one in page.editions for file in one.files))
    return sum(one.answers.get(taken, 0) for one in closed if one.edition in same for taken in TAKEN)


def _last_way(sendings: list[SendingView]) -> list[SendingView]:
    """Return those of the last way that an edition went: from its writers to the signature."""
    by_writers = _by_writers(sendings)
    start = next((place for place, sending in enumerate(sendings) if by_writers and sending is by_writers[-1]), 0)
    way = sendings[start:]
    if way[1:] and way[-1].missing and (way[-1].missing, way[-1].reason) == (way[-2].missing, way[-2].reason):
        return way[:-1]  # The signature only repeats the reason, so name the person who gave it.
    if way[1:] and way[-2].missing:  # Do not quote the office's reason as part of the signer's own comment.
        way[-1] = replace(way[-1], reason=way[-1].reason.removeprefix(f"{way[-2].reason}\n"))
    return way


def _by_writers(sendings: list[SendingView]) -> list[SendingView]:
    """Leave out signatures and the secretary's explanations. An action plan is sent on only by its committee."""
    unsigned = [sending for sending in sendings if sending.element_id != SIGNING]
    return [sending for sending in unsigned if sending.element_id != COMMITTEE] or unsigned
