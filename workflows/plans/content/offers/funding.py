"""Reads from a plan's amounts what it requests for a proposed project.

A plan's signed edition counts, or else its draft. The other side learns these amounts, and nothing else of a draft.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from functools import cached_property

from sqlalchemy.orm import Session

from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.new_plan.copying import copies_by_origin
from saanphaen.workflows.plans.content.objects.funders import FundedAmount, funded_amounts, satang_of
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.events import Requested, Scope, Side
from saanphaen.workflows.plans.content.offers.queries import last_sealed_edition
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.content.offers.statements import Statement, by_year
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.sealing import find_content_file, sealed_bytes
from saanphaen.workflows.plans.data_requests.inputs import is_signed
from saanphaen.workflows.plans.models import Document


class PlanRequests:
    """The money that one plan requests for proposals. `edition` is the number of the sealed edition, if it is one."""

    def __init__(self, content: Content, edition: int | None = None) -> None:
        self.content = content
        self.edition = edition
        self._own = Funder(content.frame.level)
        self._amounts_by_project = content.map_projects(funded_amounts)

    @classmethod
    def of(cls, session: Session, plan: Document) -> PlanRequests:
        """Read the signed edition, which later edits do not change, or else the draft."""
        return cls.of_sealed(session, plan) if is_signed(plan) else cls(get_working_content(session, plan))

    @classmethod
    def of_sealed(cls, session: Session, plan: Document) -> PlanRequests:
        """Read the last sealed edition if it has content, or else the draft."""
        edition = last_sealed_edition(session, plan)
        if edition and (file := find_content_file(session, edition)):
            return cls(content_from_file(sealed_bytes(session, file.sha256)), edition.number)
        return cls(get_working_content(session, plan))

    def satang(self, proposal: Proposal, side: Side) -> int:
        """Return the money that the plan requests for a proposal from its own budget."""
        return satang_of(self.amounts(proposal, side), self._own)

    def statement(self, proposal: Proposal, side: Side) -> Statement:
        """Return what the plan states about a proposal. It keeps the amount that the side has agreed to before."""
        amounts = self.amounts(proposal, side)
        funders = {amount.funder for amount in amounts}
        uid = proposal.uid if side is Side.SENDER else self._copy_uid(proposal)
        if side is Side.RECEIVER and (acceptance := proposal.acceptance):
            uid = acceptance.target
            if acceptance.scope == Scope.WITHOUT_PARTS and proposal.is_from_office:
                # An office has no budget to keep, so its project is funded as the one that absorbed it is.
                funders |= {amount.funder for amount in self._amounts_by_project.get(uid, ())}
        listed = by_year(amounts, Funder.CLUSTER) if side is Side.SENDER else {}
        if self._own in funders:
            requested = Requested.OWN
        elif funders - ({Funder.CLUSTER} if listed else set()):
            requested = Requested.OTHER
        else:
            requested = Requested.NOTHING if uid in self.content.items else Requested.ABSENT
        earlier = proposal.statement_of(side) or Statement(requested)
        own = by_year(amounts, self._own)
        return Statement(requested, own, listed, earlier.agreed, earlier.basis, self.edition or 0)

    @cached_property
    def _copy_uids(self) -> Mapping[tuple[str, str], str]:
        return {key: item.uid for key, item in copies_by_origin(self.content).items()}

    @cached_property
    def _copied_amounts(self) -> Mapping[str | tuple[str, str], list[FundedAmount]]:
        """The amounts of copied activities, both by their offer's hash and by the unit and uid of their original."""
        copied: dict[str | tuple[str, str], list[FundedAmount]] = defaultdict(list)
        for amounts in self._amounts_by_project.values():
            for amount in amounts:
                if amount.origin and amount.year is not None:
                    copied[amount.origin.offer].append(amount)
                    copied[amount.origin.unit, amount.origin.uid].append(amount)
        return copied

    def _copy_uid(self, proposal: Proposal) -> str:
        return self._copy_uids.get(proposal.key, "")

    def amounts(self, proposal: Proposal, side: Side) -> Sequence[FundedAmount]:
        """Return a proposal's amounts. An activity first copied in an earlier cycle keeps that offer's hash."""
        if side is Side.SENDER:
            return self._amounts_by_project.get(proposal.uid, ())
        keys: set[str | tuple[str, str]] = {
            *(revision.row.sha256 for revision in proposal.revisions),
            *((proposal.sender, amount.uid) for amount in proposal.offered_amounts),
        }
        copied = {id(amount): amount for key in keys for amount in self._copied_amounts.get(key, ())}
        in_copy = self._amounts_by_project.get(self._copy_uid(proposal), ())
        added = [amount for amount in in_copy if amount.year and not (amount.origin and amount.origin.offer)]
        amounts = copied | {id(amount): amount for amount in added}
        return list(amounts.values()) or [amount for amount in in_copy if amount.year is None]
