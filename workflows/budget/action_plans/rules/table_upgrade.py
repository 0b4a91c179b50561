"""Moves a cycle to newer decision tables, and previews what that changes.

A cycle is one year's round of action plans. It is pinned to one version of the tables that check the projects.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.budget.action_plans.rules.checks import check_projects
from saanphaen.workflows.budget.action_plans.rules.results import ProjectCheck
from saanphaen.workflows.budget.action_plans.rules.versions import RuleTables, load_rule_tables, pinned_version
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.authority import may_perform
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.plans.content.live.draft_hash import refresh_draft
from saanphaen.workflows.plans.content.objects.rows import item_from_row, load_content_rows, load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.sealing import find_content_file
from saanphaen.workflows.plans.editions.lifecycle import last_edition, lock_edition
from saanphaen.workflows.plans.models import Cycle, CycleRules, Document, Edition
from saanphaen.workflows.plans.schedule.cycle_permissions import is_own_cycle
from saanphaen.workflows.plans.states import FINAL_STATES, EditionState
from saanphaen.workflows.processes.decision_tables.contracts import ACTION_PLAN
from saanphaen.workflows.processes.decision_tables.evaluation import latest_version

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class TablesChanged(DomainError):
    """Another version of the tables was deployed after the preview. Review it before adopting it."""

    code = "tables_changed"
    user_message = N_("The criteria have changed again. Review the latest version before you adopt it.")


@dataclass(frozen=True, slots=True)
class CheckChange:
    """A project whose results differ between two versions."""

    name: str
    before: ProjectCheck
    after: ProjectCheck


def newer_tables(session: Session, cycle_id: int) -> RuleTables | None:
    """Return the latest tables if they differ from those of a cycle."""
    latest = load_rule_tables(session, latest_version(session, ACTION_PLAN))
    return None if latest.files == load_rule_tables(session, pinned_version(session, cycle_id)).files else latest


def preview_table_upgrade(session: Session, cycle_id: int, newer: RuleTables) -> dict[int, list[CheckChange]]:
    """Return the projects whose results would change, by the document id of each draft in the cycle."""
    current = load_rule_tables(session, pinned_version(session, cycle_id))
    changes_by_document = {}
    drafts = select(Edition.document_id).filter_by(state=EditionState.DRAFT)
    for document in session.scalars(select(Document).filter_by(cycle_id=cycle_id).where(Document.id.in_(drafts))).all():
        content = Content(load_plan_frame(session, document), map(item_from_row, load_content_rows(session, document)))
        before = check_projects(current, content)
        after = check_projects(newer, content)
        changes_by_document[document.id] = [
            CheckChange(content.items[uid].body.name, check, after[uid])
            for uid, check in before.items()
            if _visible_results(check) != _visible_results(after[uid])
        ]
    return changes_by_document


def may_adopt_tables(uow: UnitOfWork, cycle_id: int, actor: Actor) -> bool:
    """Return whether the actor manages the cycle, and so may adopt newer tables for it."""
    groups = Directory().groups_of(uow.session, actor, uow.now)
    return may_perform("start", groups) or is_own_cycle(uow.session, groups, uow.session.get_one(Cycle, cycle_id))


def adopt_tables(uow: UnitOfWork, cycle_id: int, version: int) -> bool:
    """Pin the previewed version to a cycle and check its drafts again. Sealed editions do not change.

    Return False if the cycle already has that version.

    Raises:
        NotAuthorized: The actor does not manage the cycle.
        TablesChanged: The version is not the latest.
    """
    session = uow.session
    if not may_adopt_tables(uow, cycle_id, uow.actor):
        raise NotAuthorized("Expected someone who manages the cycle.", act="start")
    plans = select(Document).where(Document.cycle_id == cycle_id, Document.state.not_in(FINAL_STATES))
    documents = session.scalars(plans.order_by(Document.id).with_for_update(key_share=True)).all()
    if version != latest_version(session, ACTION_PLAN):
        raise TablesChanged
    if newer_tables(session, cycle_id) is None:
        return False
    session.add(CycleRules(cycle_id=cycle_id, version=version, actor=uow.actor.id, at=uow.now))
    session.flush()
    for edition in filter(None, (last_edition(session, document) for document in documents)):
        lock_edition(session, edition)
        if edition.state == EditionState.DRAFT and (file := find_content_file(session, edition)):
            refresh_draft(session, file, uow.now)
    return True


def _visible_results(check: ProjectCheck) -> Sequence[tuple[str, bool]]:
    """Return the parts of the results that users see, so that two versions can be compared."""
    return sorted((result.message, result.is_blocking) for result in check.results)
