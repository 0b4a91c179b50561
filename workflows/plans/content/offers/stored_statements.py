"""Loads and stores the statements of proposals, and reads the revisions that are accepted."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import cached_property
from typing import Final

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.plans.content.models import Offer, ProposalStatement
from saanphaen.workflows.plans.content.objects.funders import FundedAmount, funded_amounts
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.content.offers.statements import Stated, Statement
from saanphaen.workflows.plans.content.storage.sealing import intact_files, sealed_bytes
from saanphaen.workflows.plans.models import Document

_amounts_by_revision: Final = Cache[str, Sequence[FundedAmount]](5_000)


def load_statements(
    session: Session, holder: Document, keys: Collection[tuple[str, str]]
) -> dict[tuple[str, str], dict[Side, Stated]]:
    """Return the statements about some proposals, by each proposal's sender and uid."""
    statements: dict[tuple[str, str], dict[Side, Stated]] = {key: {} for key in keys}
    query = select(ProposalStatement).filter_by(document_id=holder.id).execution_options(populate_existing=True)
    rows = _loaded_rows(session)
    rows.update({(holder.id, *key, str(side)): None for key in keys for side in Side})
    if len(keys) == 1:
        query = query.where(ProposalStatement.uid.in_([uid for _sender, uid in keys]))
    for row in session.scalars(query.where(ProposalStatement.province.in_({sender for sender, _uid in keys}))):
        if (key := (row.province, row.uid)) in statements:
            rows[holder.id, row.province, row.uid, row.side] = row
            statement = Statement.from_json(orjson.loads(row.data))
            statements[key][Side(row.side)] = Stated(statement, row.is_confirmed, row.changed_at)
    return statements


def store_statement(session: Session, holder: Document, key: tuple[str, str], side: Side, stated: Stated) -> None:
    """Replace a side's statement about a proposal. The caller holds the holder's lock."""
    identity = (holder.id, *key, str(side))
    rows = _loaded_rows(session)
    row = rows[identity] if identity in rows else session.get(ProposalStatement, identity)
    row = rows[identity] = row or ProposalStatement(document_id=holder.id, province=key[0], uid=key[1], side=side)
    row.data = orjson.dumps(stated.statement.to_json()).decode()
    row.is_confirmed = stated.is_confirmed
    row.changed_at = stated.changed_at
    session.add(row)


def _loaded_rows(session: Session) -> dict[tuple[int, str, str, str], ProposalStatement | None]:
    """Return the rows that this transaction has read, or found missing, so that storing one needs no query."""
    rows: dict[tuple[int, str, str, str], ProposalStatement | None] = session.info.setdefault("proposal_statements", {})
    return rows


def revision_amounts(session: Session, hashes: Collection[str]) -> Mapping[str, Sequence[FundedAmount]]:
    """Return the amounts of sealed revisions by their hashes. A damaged revision is left out."""
    found = {sha256: amounts for sha256 in hashes if (amounts := _amounts_by_revision.get(sha256)) is not None}
    missing = [sha256 for sha256 in hashes if sha256 not in found]
    for sha256, body in intact_files(session, missing) if missing else ():
        projects = read_file(body.encode()).map_projects(funded_amounts)
        found[sha256] = [amount for project in projects.values() for amount in project]
        _amounts_by_revision.put(sha256, found[sha256])
    return found


class SealedRevisions:
    """The sealed files of several offers, which are loaded together when the first one is needed."""

    def __init__(self, session: Session, offers: Collection[Offer]) -> None:
        self._session = session
        self._hashes = {offer.sha256 for offer in offers}

    def content(self, offer: Offer) -> Content:
        """Return the project as it was offered. Raise `SealBroken` if the sealed file is missing or altered."""
        body = self._intact.get(offer.sha256)
        return read_file(sealed_bytes(self._session, offer.sha256) if body is None else body.encode())

    @cached_property
    def amounts(self) -> Mapping[str, Sequence[FundedAmount]]:
        """The result of `revision_amounts`."""
        return revision_amounts(self._session, self._hashes)

    @cached_property
    def _intact(self) -> Mapping[str, str]:
        return dict(intact_files(self._session, self._hashes))
