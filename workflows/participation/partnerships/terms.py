"""Validates the terms of an agreement with partners, and writes them to the database.

The terms include commitments, which are the partners' promises of money or help in kind. Amounts are in satang.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import astuple, dataclass, field
from typing import Final

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import checked_text
from saanphaen.workflows.core.database.text_columns import write_texts
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.money import MAX_SATANG
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.partnerships.choices import commitment_targets, follow_up_offices
from saanphaen.workflows.participation.partnerships.errors import (
    HasDeliveries,
    InvalidAmount,
    InvalidTerms,
    MoreThanPromised,
)
from saanphaen.workflows.participation.partnerships.models import Commitment, Partnership
from saanphaen.workflows.participation.partnerships.states import AgreementKind
from saanphaen.workflows.participation.stakeholders.commands import find_or_add

MAX_COMMITMENTS: Final = 50


@dataclass(frozen=True, slots=True)
class Pledge:
    """A commitment as it is entered. `id` names the stored one that it corrects."""

    partner: str
    description: str
    amount: int
    due_on: dt.date
    in_kind: bool = False
    # the UID of the project or issue that it supports
    about: str = ""
    # the code of the office that follows it up, or empty for the planners
    owner: str = ""
    sector: str = ""  # of a new partner
    id: int | None = None
    texts: Mapping[str, str] = field(default_factory=dict)  # further text columns, by name


@dataclass(frozen=True, slots=True)
class AgreementTerms:
    """An agreement as it is entered."""

    title: str
    kind: str
    pledges: Sequence[Pledge]
    purpose: str = ""
    ends_on: dt.date | None = None
    is_public: bool = False
    texts: Mapping[str, str] = field(default_factory=dict)  # further text columns, by name

    @property
    def sha256(self) -> str:
        """The hash that identifies these terms. Empty entries in `texts` do not affect it."""
        pledges = [(*astuple(pledge)[:-1], *_non_empty_texts(pledge.texts)) for pledge in self.pledges]
        terms = (
            self.title,
            self.kind,
            pledges,
            self.purpose,
            self.ends_on,
            self.is_public,
            *_non_empty_texts(self.texts),
        )
        return hashlib.sha256(ascii(terms).encode()).hexdigest()


def write_terms(uow: UnitOfWork, partnership: Partnership, terms: AgreementTerms, offered: Mapping[str, str]) -> None:
    """Replace the terms. `offered` adds an offer's project to the choices. An error in a pledge has the fact `row`."""
    session = uow.session
    if terms.kind not in tuple(AgreementKind):
        raise InvalidTerms(field="kind")
    if not 0 < len(terms.pledges) <= MAX_COMMITMENTS:
        raise InvalidTerms(field="commitments")
    partnership.title = checked_text(terms.title, "title", required=True)
    partnership.purpose = checked_text(terms.purpose, "purpose")
    partnership.kind = terms.kind
    partnership.ends_on = terms.ends_on
    partnership.is_public = terms.is_public
    write_texts(partnership, {name: checked_text(text, name) for name, text in terms.texts.items()})
    partnership.sha256 = terms.sha256
    session.add(partnership)
    stored = {commitment.id: commitment for commitment in partnership.commitments}
    names = {"": "", **offered} | {commitment.about: commitment.about_name for commitment in stored.values()}
    if any(pledge.about not in names for pledge in terms.pledges):
        names |= {uid: target.name for uid, target in commitment_targets(session, partnership.unit).items()}
    owners = follow_up_offices(session, partnership.unit) | {
        commitment.owner.code: commitment.owner for commitment in stored.values() if commitment.owner
    }
    for row, pledge in enumerate(terms.pledges):
        is_stored = pledge.id in stored
        commitment = stored.pop(pledge.id or 0, None) or Commitment()
        try:
            name = checked_text(pledge.partner, "partner", required=True)
            is_same = is_stored and commitment.partner.name_th == name
            code = (
                commitment.partner_code
                if is_same
                else find_or_add(uow, partnership.unit, name, sector=pledge.sector).code
            )
            _write_pledge(commitment, pledge, names, owners)
        except DomainError as error:
            error.facts["row"] = row
            raise
        commitment.partner = session.get_one(Unit, code)
        if not is_stored:
            partnership.all_commitments.append(commitment)
    for commitment in stored.values():
        require_no_deliveries(commitment, "commitments")
        commitment.removed = True
    session.flush()


def require_no_deliveries(commitment: Commitment, field_key: str) -> None:
    """Raise `HasDeliveries` if anything is recorded as delivered."""
    if any(not delivery.withdrawn for delivery in commitment.deliveries):
        raise HasDeliveries(field=field_key)


def check_value(amount: int, *, in_kind: bool) -> None:
    """Raise `InvalidAmount` unless an amount is positive. Help in kind needs no value."""
    if not (0 if in_kind else 1) <= amount <= MAX_SATANG:
        raise InvalidAmount(field="amount")


def recalculate_delivered(commitment: Commitment) -> None:
    """Calculate from the deliveries how much has been delivered, and when the commitment was fulfilled.

    The delivery of all remaining help in kind has no value of its own, so it follows a corrected estimate.
    """
    valid = [delivery for delivery in commitment.deliveries if not delivery.withdrawn]
    value_of_parts = sum(delivery.amount for delivery in valid if not delivery.completes)
    for delivery in valid:
        if commitment.in_kind and delivery.completes:
            delivery.amount = max(commitment.amount - value_of_parts, 0)
    commitment.delivered = sum(delivery.amount for delivery in valid)
    if commitment.delivered > commitment.amount:
        raise MoreThanPromised(field="amount")
    is_kept = (
        any(delivery.completes for delivery in valid)
        if commitment.in_kind
        else commitment.delivered == commitment.amount
    )
    commitment.kept_on = max(delivery.delivered_on for delivery in valid) if is_kept else None


def _non_empty_texts(texts: Mapping[str, str]) -> list[tuple[str, str]]:
    return sorted((name, text) for name, text in texts.items() if text)


def _write_pledge(commitment: Commitment, pledge: Pledge, names: Mapping[str, str], owners: Mapping[str, Unit]) -> None:
    check_value(pledge.amount, in_kind=pledge.in_kind)
    if pledge.about not in names:
        raise InvalidTerms(field="about")
    if pledge.owner and pledge.owner not in owners:
        raise InvalidTerms(field="owner")
    if commitment.in_kind != pledge.in_kind:
        # "gives" is the form field that chooses between money and help in kind.
        require_no_deliveries(commitment, "gives")
    commitment.description = checked_text(pledge.description, "description", required=True)
    write_texts(commitment, {name: checked_text(text, name) for name, text in pledge.texts.items()})
    commitment.in_kind = pledge.in_kind
    commitment.amount = pledge.amount
    commitment.due_on = pledge.due_on
    commitment.about = pledge.about
    commitment.about_name = names[pledge.about]
    commitment.owner = owners.get(pledge.owner)
    recalculate_delivered(commitment)
