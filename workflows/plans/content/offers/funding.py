"""Reads from a plan's amounts what it requests for a proposed project."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable

from sqlalchemy.orm import Session

from workflows.plans.content.new_plan.copying import copies_by_origin
from workflows.plans.content.objects.kinds import Activity, Project
from workflows.plans.content.objects.rows import content_from_file
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Money, Stage
from workflows.plans.content.offers.events import Requested, Scope, Side
from workflows.plans.content.offers.queries import last_sealed_edition
from workflows.plans.content.offers.record import Proposal
from workflows.plans.content.projects.amounts import requested_amounts
from workflows.plans.content.projects.funders import Funder, funder_of, source_of_total
from workflows.plans.content.storage.cache import get_working_content
from workflows.plans.content.storage.sealing import find_content_file, sealed_bytes
from workflows.plans.data_requests.inputs import is_signed
from workflows.plans.models import Document
from workflows.plans.states import PlanLevel


class PlanRequests:
    """The money that one plan requests for proposals. `edition` is the number of the sealed edition, if it is one."""

    def __init__(self, content: Content, edition: int | None = None) -> None:
        self.content = content
        self.edition = edition
        self._copies = copies_by_origin(content)
        self._activities_by_hash: dict[str, list[Item[Activity]]] = defaultdict(list)
        for activity in content.every(Activity):
            if activity.derived_from:
                self._activities_by_hash[activity.derived_from.offer].append(activity)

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
        return sum(amount.satang for amount in self._amounts(proposal, side) if self._is_own(amount.source))

    def totals(self, uids: Collection[str]) -> tuple[int, int]:
        """Return the satang that some projects request from the plan's own budget, and from other funders."""
        by_source: Counter[str] = Counter()
        without_years = set(uids)
        for activity in self.content.every(Activity):
            for amount in activity.body.money if activity.parent in uids else ():
                if amount.satang and amount.stage is Stage.ASKED:
                    by_source[amount.source] += amount.satang
                    without_years.discard(activity.parent or "")
        for uid in without_years:
            for amount in self._stated_total(uid):
                by_source[amount.source] += amount.satang
        own = sum(satang for source, satang in by_source.items() if self._is_own(source))
        return own, by_source.total() - own

    def requested(self, proposal: Proposal, side: Side) -> Requested:
        """Classify the request. A proposal merged without its money is funded as the project that absorbed it is."""
        amounts = self._amounts(proposal, side)
        uid = proposal.uid if side is Side.SENDER else self._copy_uid(proposal)
        if side is Side.RECEIVER and (acceptance := proposal.acceptance):
            uid = acceptance.target
            if acceptance.scope == Scope.WITHOUT_PARTS:
                amounts += self._project_amounts(uid)
        if any(self._is_own(amount.source) for amount in amounts):
            return Requested.OWN
        # A province that names the cluster's budget relies on the receiver, and not on a third party.
        if any(
            side is Side.RECEIVER or funder_of(amount.source, PlanLevel.CLUSTER) is not Funder.CLUSTER
            for amount in amounts
        ):
            return Requested.OTHER
        return Requested.NOTHING if uid in self.content.items else Requested.ABSENT

    def _copy_uid(self, proposal: Proposal) -> str:
        copy = self._copies.get(proposal.key)
        return copy.uid if copy else ""

    def _amounts(self, proposal: Proposal, side: Side) -> list[Money]:
        if side is Side.SENDER:
            return self._project_amounts(proposal.uid)
        activities = {
            activity.uid: activity
            for revision in proposal.revisions
            for activity in self._activities_by_hash.get(revision.row.sha256, ())
        }
        for activity in self.content.parts(self._copy_uid(proposal), Activity):
            if not (activity.derived_from and activity.derived_from.offer):  # Others were merged in.
                activities[activity.uid] = activity
        return _amounts_of(activities.values()) or self._stated_total(self._copy_uid(proposal))

    def _project_amounts(self, uid: str) -> list[Money]:
        return _amounts_of(self.content.parts(uid, Activity)) or self._stated_total(uid)

    def _stated_total(self, uid: str) -> list[Money]:
        """Return a total that is not divided into years as one request from the project's funding source."""
        item = self.content.items.get(uid)
        if item is None or not isinstance(item.body, Project) or not (total := item.body.stated_total):
            return []
        return [Money(year=self.content.frame.first_year, satang=total, source=source_of_total(item.body))]

    def _is_own(self, source: str) -> bool:
        """Accept the province's budget in a cluster's plan too, because a copy keeps its original's source."""
        return any(
            funder_of(source, level) is Funder(level) for level in (self.content.frame.level, PlanLevel.PROVINCE)
        )


def _amounts_of(activities: Iterable[Item[Activity]]) -> list[Money]:
    return [amount for amount in requested_amounts(list(activities)) if amount.satang]
