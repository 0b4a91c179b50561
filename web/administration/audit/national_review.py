"""What only the national review knows of a plan: how it came unsigned, which intake it missed, who told it."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import or_, select

from engine import HistoryEntry
from web.administration.audit.history_entries import lines_of
from web.core.composition import Reading
from workflows.core.form_values import mapping
from workflows.organization.bodies import SIGNERS, Body, Outcome
from workflows.plans.editions.required_files import SIGNING, SIGNINGS
from workflows.plans.models import Document, Step
from workflows.plans.queries import LeftOutView, PlanPage
from workflows.plans.queries.registers import DecisionView, last_word
from workflows.plans.queries.review.circulars import Circular, circulars_to
from workflows.plans.states import NATIONAL, StepState

_WENT_ON: Final = (Outcome.SIGN, Outcome.SKIPPED)


@dataclass(frozen=True, slots=True)
class Unsigned:
    """A submission whose signature was skipped; `missing` names the papers without which it arrived."""

    skip: LeftOutView
    edition: int | None
    missing: Sequence[str]


@dataclass(frozen=True, slots=True)
class MissedIntake:
    """The last closing of the intake that went without a plan."""

    closed_at: dt.datetime
    handed_in_at: dt.datetime


@dataclass(frozen=True, slots=True)
class Acceptance:
    """A yes to an edition, with the signature on that edition and the last word since that was no yes."""

    decision: DecisionView
    signature: DecisionView | None
    since: DecisionView | None


def unsigned_submissions(read: Reading, page: PlanPage) -> list[Unsigned]:
    """Return each time that a plan, or the word that it stays unchanged, has left its unit without a signature."""
    editions = {one.left_out.at: one.edition for one in page.decisions if one.body in SIGNERS and one.left_out}
    skips = [one for one in page.left_out if one.element_id in SIGNINGS]
    arrivals = _messages(read, page, "message_received") if skips else []

    def missing(skip: LeftOutView) -> list[str]:
        came = (
            mapping(mapping(one.details.get("variables")).get("submission")) for one in arrivals if one.at >= skip.at
        )
        names = next((one.get("missing") for one in came if one and one.get("edition") == editions.get(skip.at)), None)
        return [str(name) for name in names] if isinstance(names, list) else []

    return [
        Unsigned(one, editions.get(one.at), missing(one))
        for one in skips
        if one.at in editions or one.element_id != SIGNING
    ]


def still_unsigned(page: PlanPage, unsigned: Sequence[Unsigned]) -> Unsigned | None:
    """Return the last of these, unless the plan was signed and handed in afterwards."""
    signed = [one.at for one in _signatures(page)]
    return next((one for one in reversed(unsigned) if all(at <= one.skip.at for at in signed)), None)


def _signatures(page: PlanPage) -> list[DecisionView]:
    return [one for one in page.decisions if one.body in SIGNERS and one.outcome == Outcome.SIGN and one.stands]


def last_signature(page: PlanPage) -> DecisionView | None:
    """Return the signature that was last given to an edition for the unit."""
    return next((one for one in reversed(_signatures(page)) if one.edition), None)


def signature_before(page: PlanPage, decision: DecisionView) -> DecisionView | None:
    """Return the signature with which the very edition came that a body has decided on."""
    same = [one for one in _signatures(page) if (one.edition, one.hash) == (decision.edition, decision.hash)]
    return next((one for one in reversed(same) if (one.at, one.id) < (decision.at, decision.id)), None)


def last_acceptance(page: PlanPage) -> Acceptance | None:
    """Return the last yes of a national body to an edition; None before the first."""
    said = [one for one in page.decisions if one.body in NATIONAL and one.stands and one.edition]
    said = [one for one in said if one.outcome != Outcome.SKIPPED and not one.is_receipt]
    yes = next((one for one in reversed(said) if one.consents), None)
    return Acceptance(yes, signature_before(page, yes), None if said[-1] is yes else said[-1]) if yes else None


def is_accepted(page: PlanPage, unsigned: Unsigned) -> bool:
    """Tell whether the screening has let an edition pass that came unsigned."""
    since = [one for one in page.decisions if one.at >= unsigned.skip.at and one.edition == unsigned.edition]
    last = last_word(since, {Body.CENTRAL_TEAM})
    return last is not None and last.consents and last.outcome != Outcome.SKIPPED


def missed_intake(read: Reading, document: Document, page: PlanPage) -> MissedIntake | None:
    """Return when the desk closed an intake before a plan had first passed screening; None where it did not."""
    went = next((one.at for one in page.decisions if one.body in SIGNERS and one.outcome in _WENT_ON), None)
    if went is None or any(one.paper_id for one in page.decisions if one.body in NATIONAL):
        return None
    screenings = (one for one in page.decisions if one.body == Body.CENTRAL_TEAM and one.stands)
    passed = next((one.at for one in screenings if one.outcome != Outcome.RETURN), None)
    closings = select(Step.done_at).where(
        Step.cycle_id == document.cycle_id,
        Step.element_id == "close_intake",
        or_(Step.state == StepState.DONE, Step.outcome == Outcome.SKIPPED),
        *([Step.done_at < passed] if passed is not None else []),
    )
    closed = read.session.scalar(closings.order_by(Step.done_at.desc()).limit(1))
    return MissedIntake(closed, went) if closed is not None else None


def circulars_by_whom(read: Reading, page: PlanPage) -> list[Circular]:
    """Return the circulars that a plan has got, each with who has recorded it."""
    circulars = circulars_to(read, page.summary.instance_id)
    if not circulars:
        return []
    sent = [one for one in _messages(read, page, "message_thrown") if one.element_id == "tell_cabinet"]
    done = [
        one for one in lines_of(read, ("task_completed",), {page.summary.cycle: ""}) if one.element_id == "circulate"
    ]

    def by_whom(circular: Circular) -> Circular:
        message = next((one for one in reversed(sent) if one.at <= circular.at), None)
        acts = [one for one in done if message and one.instance_id == message.instance_id and one.seq < message.seq]
        return replace(circular, actor=acts[-1].actor, capacity=acts[-1].capacity) if acts else circular

    return [by_whom(one) for one in circulars]


def _messages(read: Reading, page: PlanPage, kind: str) -> list[HistoryEntry]:
    key = page.summary.plan_key
    lines = lines_of(read, (kind,), {page.summary.cycle: json.dumps(key, ensure_ascii=False)})
    return [one for one in lines if one.details.get("key") == key]
