"""Links the office names that were typed in plans to the register of offices.

A submitted (sealed) edition cannot change, so it is linked each time it is read. A draft is linked when the register
changes.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.database.command_context import Context
from workflows.core.hooks import Hook
from workflows.organization.geography import cluster_of
from workflows.plans.content.linking.merged_offices import find_office_merges, with_merged_offices
from workflows.plans.content.linking.office_codes import changed_office_codes
from workflows.plans.content.objects.kinds import Activity, Body, Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Part, Party
from workflows.plans.content.storage.cache import get_working_content
from workflows.plans.content.storage.working_copy import WorkingCopy
from workflows.plans.models import Document, Edition
from workflows.plans.states import FINAL_STATES, EditionState

if TYPE_CHECKING:
    from engine import UnitOfWork

LEDGER_LINKER: Final = Hook[Callable[[Context, Collection[str], Collection[int]], None]]("ledger linker")
"""Links the budget years of some units. It also takes the fiscal years whose plan has just been superseded."""


def with_linked_offices(session: Session, content: Content) -> Content:
    """Return the content with the codes of the offices that the register has today. Nothing is stored."""
    changed = _linked_items(session, content)
    return content.with_replaced(changed) if changed else content


def link_offices(uow: UnitOfWork, province: str) -> None:
    """Link the drafts and budget years of a province and its cluster to the province's offices."""
    session = uow.session
    with uow.as_system():
        for document in find_draft_plans(session, province):
            if _draft_changes(session, get_working_content(session, document)):
                session.flush()
                session.refresh(document, with_for_update=True)
                _link_draft(uow, document)
        LEDGER_LINKER.get()(uow, _province_and_cluster(province), ())


def apply_merges(uow: UnitOfWork, document: Document) -> None:
    """Replace the offices that were merged while a plan had no draft. The caller has locked the plan."""
    if find_office_merges(uow.session, document.unit):
        with uow.as_system():
            _link_draft(uow, document)


def find_draft_plans(session: Session, province: str) -> list[Document]:
    """Return the plans of a province and its cluster whose latest edition is a draft."""
    plans = select(Document).where(
        Document.unit.in_(_province_and_cluster(province)), Document.state.not_in(FINAL_STATES)
    )
    return [plan for plan in session.scalars(plans.order_by(Document.id)).all() if _is_draft(session, plan)]


def _province_and_cluster(province: str) -> list[str]:
    return [unit for unit in (province, cluster_of(province)) if unit]


def _is_draft(session: Session, document: Document) -> bool:
    """Return whether a plan can change without beginning a new edition."""
    latest = select(Edition.state).filter_by(document_id=document.id).order_by(Edition.number.desc()).limit(1)
    return document.state not in FINAL_STATES and session.scalar(latest) == EditionState.DRAFT


def _link_draft(uow: UnitOfWork, document: Document) -> None:
    """Link a locked plan. It is read again, because a writer may have changed or sealed it before the lock."""
    if _is_draft(uow.session, document):
        copy = WorkingCopy(uow, document)
        copy.is_import = True  # A later import must not take the link for a writer's edit.
        copy.is_structure_locked = False  # An action plan's copied indicators follow a merge too.
        for item in _draft_changes(uow.session, copy.content()):
            copy.change(item.uid, item.body, reviewed=not item.unseen)
        copy.save()


def _draft_changes(session: Session, content: Content) -> list[Item[Body]]:
    linked = with_linked_offices(session, with_merged_offices(session, content))
    return [item for uid, item in linked.items.items() if item != content.items[uid]]


def _linked_items(session: Session, content: Content) -> dict[str, Item[Body]]:
    items: list[Item[Project | Activity]] = [*content.every(Project), *content.every(Activity)]
    codes = changed_office_codes(
        session, content.frame.unit, {_name_and_code(party) for item in items for party in item.body.parties}
    )
    changed: dict[str, Item[Body]] = {}
    for item in items:
        if any(_name_and_code(party) in codes for party in item.body.parties):
            parties: dict[tuple[str, Part], Party] = {}
            for party in item.body.parties:
                code = codes.get(_name_and_code(party), party.unit) or None
                parties.setdefault((code or party.name, party.part), replace(party, unit=code))
            changed[item.uid] = replace(item, body=replace(item.body, parties=tuple(parties.values())))
    return changed


def _name_and_code(party: Party) -> tuple[str, str]:
    return party.name, party.unit or ""
