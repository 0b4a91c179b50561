"""Submits given content as a plan's edition, without the steps of its process."""

from __future__ import annotations

from collections.abc import Iterable

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.workflows.plans.content.objects.kinds import Body
from saanphaen.workflows.plans.content.objects.rows import file_of_items, load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.projects.project_index import index_once
from saanphaen.workflows.plans.content.storage.sealing import store_sealed, update_draft_content_file
from saanphaen.workflows.plans.editions.lifecycle import add_edition, get_document, last_edition
from saanphaen.workflows.plans.states import EditionState


def submit_content(uow: UnitOfWork, plan_key: str, items: Iterable[Item[Body]]) -> None:
    """Seal, index and submit objects, which come in plan order, as the plan's first edition."""
    session = uow.session
    document = get_document(session, plan_key)
    edition = last_edition(session, document) or add_edition(session, document, actor=SYSTEM, now=uow.now)
    file = file_of_items(load_plan_frame(session, document), items)
    update_draft_content_file(session, edition, file, actor=SYSTEM, now=uow.now)
    store_sealed(session, file)
    index_once(session, file)
    edition.state = EditionState.SUBMITTED
    edition.sealed_at = document.submitted_at = uow.now
