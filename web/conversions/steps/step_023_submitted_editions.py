"""Indexes the submitted edition of a plan whose newer sealed edition was not submitted, but was indexed instead."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.core.search.indexing import queue_record
from saanphaen.workflows.plans.handover.shown_edition import was_not_passed_over
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.search.content import EDITIONS

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _plans_with_passed_over_editions(read: UnitOfWork) -> Iterable[int]:
    return read.session.scalars(select(Document.id).join(Edition).where(~was_not_passed_over(Edition)).distinct())


def _index_again(uow: UnitOfWork, document_id: int, _installation: Installation) -> None:
    queue_record(uow.session, EDITIONS.name, document_id)


CONVERSION: Final = Conversion("Indexing submitted editions", _plans_with_passed_over_editions, _index_again)
