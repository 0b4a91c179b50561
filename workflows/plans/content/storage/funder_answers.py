"""Keeps the funders that writers confirmed, and lists the funding sources of a plan that need an answer.

An answer belongs to one plan. The unit's other plans use it until they have their own, so a source is asked about once.
"""

from __future__ import annotations

import hashlib
from collections import defaultdict
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.models import FunderAnswer
from saanphaen.workflows.plans.content.objects.funder_proposals import needs_answer, proposed_funder, source_key
from saanphaen.workflows.plans.content.objects.funders import FundedAmount, funded_amounts
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class FundersUnconfirmed(DomainError):
    """Expected a confirmed funder for each funding source of the draft, but some have none; confirm them."""

    code = "funders_unconfirmed"
    user_message = N_("Some funding sources have no confirmed funder. A planner must confirm who pays for each.")


class FunderAnswers:
    """The answers that apply to one plan. They are read when the first one is needed."""

    def __init__(self, session: Session, frame: PlanFrame) -> None:
        self._session = session
        self._frame = frame

    @lazy_property
    def _latest(self) -> dict[str, FunderAnswer]:
        answers = select(FunderAnswer).join(Document).where(Document.unit == self._frame.unit)
        own_last = answers.order_by(Document.plan_key == self._frame.plan, FunderAnswer.id)
        return {source_key(answer.source): answer for answer in self._session.scalars(own_last)}

    def find(self, source: str) -> FunderAnswer | None:
        """Return the answer that applies to a source."""
        return self._latest.get(source_key(source))

    def funder(self, source: str) -> Funder | None:
        """Return the funder that was confirmed for a source."""
        return Funder(answer.funder) if (answer := self.find(source)) else None

    def record(self, uow: UnitOfWork, document: Document, source: str, funder: Funder) -> None:
        """Store the actor's answer. It does not change the content."""
        answer = FunderAnswer(
            document_id=document.id,
            source=source,
            funder=str(funder),
            actor=uow.actor.id,
            capacity=uow.actor.capacity,
            at=uow.now,
        )
        self._latest[source_key(source)] = answer
        uow.session.add(answer)


@dataclass(frozen=True, slots=True)
class FundingSource:
    """A source that needs an answer, with all its spellings counted as one."""

    text: str
    satang: int
    project_uids: tuple[str, ...]
    proposed: Funder | None
    answer: FunderAnswer | None  # None unless all its amounts have the funder that was confirmed

    @property
    def key(self) -> str:
        """A short identifier, which is the same in every plan."""
        return hashlib.sha256(source_key(self.text).encode()).hexdigest()[:16]

    @property
    def confirmed(self) -> Funder | None:
        """The funder that a writer confirmed."""
        return Funder(self.answer.funder) if self.answer else None


def funding_sources(session: Session, content: Content) -> list[FundingSource]:
    """Return the sources that need an answer: the unconfirmed ones first, and then by their sum."""
    frame = content.frame
    listed: defaultdict[str, list[tuple[str, FundedAmount]]] = defaultdict(list)
    for uid, amounts in content.map_projects(_amounts_needing_answer).items():
        for amount in amounts:
            listed[source_key(amount.source)].append((uid, amount))
    answers = FunderAnswers(session, frame)
    sources = []
    for uses in listed.values():
        text = uses[0][1].source.strip()
        answer = answers.find(text)
        is_applied = answer is not None and all(_has_funder(content, *use, Funder(answer.funder)) for use in uses)
        sources.append(
            FundingSource(
                text=text,
                satang=sum(amount.satang for _uid, amount in uses),
                project_uids=tuple(dict.fromkeys(uid for uid, _amount in uses)),
                proposed=proposed_funder(text, frame.level),
                answer=answer if is_applied else None,
            )
        )
    return sorted(sources, key=lambda source: (source.answer is not None, -source.satang))


def unconfirmed_sources(session: Session, content: Content) -> list[FundingSource]:
    """Return the sources that keep a draft from being sealed."""
    return [source for source in funding_sources(session, content) if source.answer is None]


def _amounts_needing_answer(content: Content, project: Item[Project]) -> list[FundedAmount]:
    amounts = content.map_projects(funded_amounts)[project.uid]
    return [
        amount for amount in amounts if needs_answer(amount.source, content.frame, is_copied=amount.origin is not None)
    ]


def _has_funder(content: Content, uid: str, amount: FundedAmount, funder: Funder) -> bool:
    """Return whether an amount has a funder. A request to a ministry lists the own budget's money as the ministry's."""
    project = content.items[uid].body
    asks_ministry = isinstance(project, Project) and bool(project.request and project.request.ministry)
    return amount.funder is (Funder.MINISTRY if asks_ministry and funder == content.frame.level else funder)
