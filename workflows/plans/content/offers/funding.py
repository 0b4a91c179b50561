"""Reads from a plan's amounts what it requests for a proposed project.

A plan's signed edition counts, or else its draft. The other side learns whether the plan requests the money, and
whether that covers what was accepted. It sees the amount only in an edition that it may read.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.plans.content.new_plan.copying import copies_by_origin
from saanphaen.workflows.plans.content.objects.funders import FundedAmount, Funder, funded_amounts, satang_of
from saanphaen.workflows.plans.content.objects.rows import content_from_file, read_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.events import Report, Requested, Scope, Share, Side
from saanphaen.workflows.plans.content.offers.queries import last_sealed_edition
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.sealing import find_content_file, intact_files, sealed_bytes
from saanphaen.workflows.plans.data_requests.inputs import is_signed
from saanphaen.workflows.plans.models import Document

AcceptedAmounts = Mapping[tuple[str, str], Sequence[FundedAmount]]
"""The amounts of each proposal's accepted revision, by the proposal's key."""

_amounts_by_revision: Final = Cache[str, Sequence[FundedAmount]](5_000)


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

    def satang(self, proposal: Proposal, side: Side, accepted: AcceptedAmounts) -> int:
        """Return the money that the plan requests for a proposal from its own budget."""
        return satang_of(self._amounts(proposal, side, accepted), self._own)

    def report(self, proposal: Proposal, side: Side, accepted: AcceptedAmounts) -> Report:
        """Classify the request. A proposal merged without its money is funded as the project that absorbed it is."""
        amounts = self._amounts(proposal, side, accepted)
        uid = proposal.uid if side is Side.SENDER else self._copy_uid(proposal)
        if side is Side.RECEIVER and (acceptance := proposal.acceptance):
            uid = acceptance.target
            if acceptance.scope == Scope.WITHOUT_PARTS:
                amounts = [*amounts, *self._amounts_by_project.get(uid, ())]
        funders = {amount.funder for amount in amounts}
        relies_on_cluster = side is Side.SENDER and Funder.CLUSTER in funders
        if self._own in funders:
            requested = Requested.OWN
        elif funders and not (relies_on_cluster and len(funders) == 1):
            requested = Requested.OTHER
        else:
            requested = Requested.NOTHING if uid in self.content.items else Requested.ABSENT
        listed = satang_of(amounts, Funder.CLUSTER)
        agreed = (
            satang_of(accepted[proposal.key], Funder.PROVINCE, Funder.CLUSTER) if proposal.key in accepted else listed
        )
        if listed and listed != agreed:
            return Report(requested, Share.MORE if listed > agreed else Share.LESS)
        return Report(requested, Share.SAME if relies_on_cluster else None)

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

    def _amounts(self, proposal: Proposal, side: Side, accepted: AcceptedAmounts) -> Sequence[FundedAmount]:
        """Return a proposal's amounts. An activity first copied in an earlier cycle keeps that offer's hash."""
        if side is Side.SENDER:
            return self._amounts_by_project.get(proposal.uid, ())
        keys: set[str | tuple[str, str]] = {
            *(revision.row.sha256 for revision in proposal.revisions),
            *((proposal.sender, amount.uid) for amount in accepted.get(proposal.key, ())),
        }
        copied = {id(amount): amount for key in keys for amount in self._copied_amounts.get(key, ())}
        in_copy = self._amounts_by_project.get(self._copy_uid(proposal), ())
        added = [amount for amount in in_copy if amount.year and not (amount.origin and amount.origin.offer)]
        amounts = copied | {id(amount): amount for amount in added}
        return list(amounts.values()) or [amount for amount in in_copy if amount.year is None]


def accepted_amounts(session: Session, proposals: Iterable[Proposal]) -> AcceptedAmounts:
    """Read what clusters have accepted with its money. A damaged revision is left out."""
    rows = {
        proposal.key: proposal.revision_of(acceptance).row
        for proposal in proposals
        if (acceptance := proposal.acceptance) and acceptance.scope == Scope.WHOLE and not proposal.is_from_office
    }
    found = {row.sha256: _amounts_by_revision.get(row.sha256) for row in rows.values()}
    missing = [sha256 for sha256, amounts in found.items() if amounts is None]
    for sha256, body in intact_files(session, missing) if missing else ():
        projects = read_file(body.encode()).map_projects(funded_amounts)
        amounts = [amount for project in projects.values() for amount in project]
        _amounts_by_revision.put(sha256, amounts)
        found[sha256] = amounts
    return {key: known for key, row in rows.items() if (known := found[row.sha256]) is not None}
