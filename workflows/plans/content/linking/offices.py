"""Links the office names that were typed in plans to the register of offices.

A submitted (sealed) edition cannot change, so it is linked each time it is read. A draft is linked when the register
changes. It then shows the new name of a renamed office, and `Document.typed_offices` keeps the name that was typed.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.places.geography import cluster_of, provinces_overlapping
from saanphaen.workflows.organization.models import RegisterCorrection, Unit
from saanphaen.workflows.plans.content.linking.merged_offices import with_merged_offices
from saanphaen.workflows.plans.content.linking.office_codes import find_office_changes
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Part, Party
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.states import FINAL_STATES, EditionState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

LEDGER_LINKER: Final = Hook[Callable[[Context, Collection[str], Collection[int]], None]]("ledger linker")
"""Links the budget years of some units. It also takes the fiscal years whose plan has just been superseded."""


def with_linked_offices(session: Session, content: Content) -> Content:
    """Return the content with its offices as the register has them today. Nothing is stored."""
    return _link(session, content)[0]


def link_offices(uow: UnitOfWork, province: str) -> None:
    """Link the drafts and budget years of a province and its cluster to the province's offices."""
    session = uow.session
    with uow.as_system():
        for document in find_draft_plans(session, province):
            if _draft_changes(session, document, get_working_content(session, document))[0]:
                session.flush()
                session.refresh(document, with_for_update=True)
                _link_draft(uow, document)
        LEDGER_LINKER.get()(uow, _province_and_cluster(province), ())


def follow_register(uow: UnitOfWork, document: Document) -> None:
    """Update the offices that were merged or renamed while a plan had no draft. The caller has locked the plan."""
    renamed = select(RegisterCorrection.unit).filter_by(what="name_th")
    offices = select(Unit.code).where(Unit.parent.in_(provinces_overlapping(document.unit)))
    if uow.session.scalar(offices.where(Unit.merged_into.is_not(None) | Unit.code.in_(renamed)).limit(1)):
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
        items, typed_names = _draft_changes(uow.session, document, copy.content())
        document.typed_offices = typed_names or None
        for item in items:
            copy.change(item.uid, item.body, reviewed=not item.unseen)
        copy.save()


def _draft_changes(session: Session, document: Document, content: Content) -> tuple[list[Item[Body]], dict[str, str]]:
    """Return a draft's changed objects and its typed names. The links are decided by the typed names."""
    known = document.typed_offices or {}
    typed = _with_parties(content, lambda uid, party: replace(party, name=known.get(_mention(uid, party), party.name)))
    linked, typed_names = _link(session, with_merged_offices(session, typed))
    return [item for uid, item in linked.items.items() if item != content.items[uid]], typed_names


def _link(session: Session, content: Content) -> tuple[Content, dict[str, str]]:
    """Return the linked content, and the names that it replaced."""
    links = {_name_and_code(party) for item in content.items.values() for party in _parties(item.body)}
    codes, names = find_office_changes(session, content.frame.unit, links)
    typed_names = {}

    def link_party(uid: str, party: Party) -> Party:
        stored = _name_and_code(party)
        linked = replace(party, name=names.get(stored, party.name), unit=codes.get(stored, party.unit) or None)
        if stored in names:
            typed_names[_mention(uid, linked)] = party.name
        return linked

    return _with_parties(content, link_party) if codes or names else content, typed_names


def _parties(body: Body) -> tuple[Party, ...]:
    if isinstance(body, Indicator):
        return (body.owner,) if body.owner and body.owner.unit else ()
    return body.parties if isinstance(body, Project | Activity) else ()


def _with_parties(content: Content, convert: Callable[[str, Party], Party]) -> Content:
    changed: dict[str, Item[Body]] = {}
    for uid, item in content.items.items():
        converted = tuple(convert(uid, party) for party in _parties(item.body))
        if converted == _parties(item.body):
            continue
        if isinstance(item.body, Indicator):
            changed[uid] = replace(item, body=replace(item.body, owner=converted[0]))
        elif isinstance(item.body, Project | Activity):
            parties: dict[tuple[str, Part], Party] = {}
            for party in converted:
                parties.setdefault((party.unit or party.name, party.part), party)
            changed[uid] = replace(item, body=replace(item.body, parties=tuple(parties.values())))
    return content.with_replaced(changed) if changed else content


def _mention(uid: str, party: Party) -> str:
    return f"{uid} {party.unit} {party.name}"


def _name_and_code(party: Party) -> tuple[str, str]:
    return party.name, party.unit or ""
