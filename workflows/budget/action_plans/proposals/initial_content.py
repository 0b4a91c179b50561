"""Starts an action plan's content from a sealed (read-only) edition of the development plan.

That edition is the source. The action plan copies its structure, which is the development issues, programmes and
indicators. The `AnnualBasis` object records the source and the envelope, which is the budget that the unit can expect.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.action_plans.basis import update_basis
from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.content.linking.source_editions import SourceEdition, source_for_year
from saanphaen.workflows.plans.content.objects.kinds import AnnualBasis, Issue, Need, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import (
    WorkingCopy,
    get_writable_plan,
    get_writable_plan_and_share,
)
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Cycle, Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def newest_source_edition(session: Session, document: Document) -> SourceEdition | None:
    """Return the newest sealed edition that covers the action plan's year. Revisions for later years come last."""
    return source_for_year(session, document.unit, session.get_one(Cycle, document.cycle_id).fiscal_year)


def find_source_edition(session: Session, document: Document) -> SourceEdition | None:
    """Return the edition that an action plan was started from, or else the one that it would start from."""
    return _recorded_source(basis_of(get_working_content(session, document))) or newest_source_edition(
        session, document
    )


def start_content(uow: UnitOfWork, document: Document, envelope: int | None = None) -> None:
    """Add the plan's `AnnualBasis`, and copy the development plan's structure unless that is done.

    An envelope replaces the one from before a cancellation. The caller must have checked permissions.
    """
    basis = basis_of(get_working_content(uow.session, document))
    source = None if _recorded_source(basis) else newest_source_edition(uow.session, document)
    if source or basis is None or envelope is not None:
        _write_basis_and_structure(uow, document, source, envelope)


def lock_for_proposals(uow: UnitOfWork, plan_key: str) -> Document:
    """Lock an action plan for a planner or an office that is asked for proposals, and start its content."""
    document, _share = get_writable_plan_and_share(uow, plan_key, lock=True)
    if not document.is_action_plan:
        raise PlanNotFound(f"Expected an action plan, but {plan_key} is a development plan.", plan=plan_key)
    start_content(uow, document)
    return document


def adopt_newest_source(uow: UnitOfWork, plan_key: str) -> bool:
    """Let a planner move the action plan to the newest edition of the development plan. Proposals stay as they are.

    Return whether anything changed.
    """
    get_writable_plan(uow, plan_key)
    document = lock_for_proposals(uow, plan_key)
    return _write_basis_and_structure(uow, document, newest_source_edition(uow.session, document))


def add_missing_issues(uow: UnitOfWork, document: Document, source: Content) -> None:
    """Copy the source's issues into an action plan that was started while they were only typed names."""
    if source.every(Issue) and not get_working_content(uow.session, document).every(Issue):
        _write_basis_and_structure(uow, document, find_source_edition(uow.session, document))


def _recorded_source(basis: AnnualBasis | None) -> SourceEdition | None:
    if basis is None or basis.source_edition is None:
        return None
    return SourceEdition(basis.source_plan, basis.source_edition, basis.source_sha256)


def _write_basis_and_structure(
    uow: UnitOfWork, document: Document, source: SourceEdition | None, envelope: int | None = None
) -> bool:
    uow.session.flush()
    uow.session.refresh(document, with_for_update=True)
    with uow.as_system():  # The system is the author, so that a user's undo never removes the structure.
        copy = WorkingCopy(uow, document)
        copy.is_structure_locked = False
        if basis_of(copy.content()) is None or envelope is not None:
            update_basis(copy, envelope=envelope, envelope_provisional=True)
        if source:
            update_basis(copy, source_plan=source.plan, source_edition=source.edition, source_sha256=source.sha256)
            _copy_structure(copy, source.content(uow.session))
        copy.save()
    return copy.has_changes


def _copy_structure(copy: WorkingCopy, source: Content) -> None:
    """Copy the objects that projects can link to, such as issues and indicators.

    An object that is no longer in the source is kept while another object links to it.
    """
    for content_object in source.non_project_objects:
        if isinstance(content_object.body, Section | Need):
            continue
        body = replace(
            content_object.body,
            answers=(),
            links=tuple(link for link in content_object.body.links if link.kind is not Kind.NEED),
        )
        if copy.find(content_object.uid):
            copy.change(content_object.uid, body)
            copy.move(content_object.uid, content_object.parent)
        else:
            copy.add(Item(uid=content_object.uid, parent=content_object.parent, body=body))
    content = copy.content()
    needed_uids = {
        link.uid for linking_object in content.items.values() for link in linking_object.body.links
    } | source.items.keys()
    for content_object in reversed(content.non_project_objects):
        if not (
            content_object.uid in needed_uids
            or copy.has_parts(content_object.uid)
            or isinstance(content_object.body, AnnualBasis | Section)
        ):
            copy.remove(content_object.uid)
    for issue in copy.content().every(Issue):
        if issue.uid not in source.items:  # Move the issue last, so that the others keep the source's numbers.
            copy.move(issue.uid, issue.parent)
