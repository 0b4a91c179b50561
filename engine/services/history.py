"""Reads the audit log, and verifies that no entry was altered, removed or reordered.

`seq` numbers the entries of one instance, and each entry's hash covers the previous one. An anchor is a signed
checkpoint of these hashes. In the SQL, the parameter `run` is an instance ID and `most` is the page size.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from functools import lru_cache
from typing import Any, BinaryIO, Final

from sqlalchemy import Select, bindparam, func, select

from saanphaen.engine import codec
from saanphaen.engine.audit.chain_rows import verify_chains_of, write_history
from saanphaen.engine.audit.trail import GENESIS
from saanphaen.engine.audit.verification import Marks, Progress
from saanphaen.engine.callbacks import synchronous_or_none
from saanphaen.engine.errors import InstanceNotFound
from saanphaen.engine.execution.rows import AnyRow
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.history_search import HistoryFilter, select_entries
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.store import HistoryRow, InstanceRow
from saanphaen.engine.views import AuditFinding, AuditReport, HistoryEntry

_HISTORY: Final = HistoryRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
_EXISTS: Final = select(_INSTANCE.id).where(_INSTANCE.id == bindparam("run"))
_ENTERED: Final = (
    select(_HISTORY.element_id)
    .where(
        _HISTORY.instance_id == bindparam("run"), _HISTORY.kind == "element_entered", _HISTORY.element_id.is_not(None)
    )
    .distinct()
)
_EARLIER: Final = HistoryRow.__table__.alias("earlier").c
# A window function would read the instance's whole history for every page.
_PREVIOUS: Final = (
    select(_EARLIER.hash)
    .where(_EARLIER.instance_id == _HISTORY.instance_id, _EARLIER.seq < _HISTORY.seq)
    .order_by(_EARLIER.seq.desc())
    .limit(1)
    .scalar_subquery()
)
_ENTRIES: Final = select(HistoryRow.__table__, _PREVIOUS.label("previous"))
_PAGE: Final = _ENTRIES.where(_HISTORY.instance_id == bindparam("run")).limit(bindparam("most"))
_OLDEST_FIRST: Final = _PAGE.where(_HISTORY.seq > bindparam("after")).order_by(_HISTORY.seq)
_NEWEST_FIRST: Final = _PAGE.order_by(_HISTORY.seq.desc())
_TREE: Final = (
    _ENTRIES.where(_HISTORY.instance_id.in_(select(_INSTANCE.id).where(_INSTANCE.root_id == bindparam("run"))))
    .order_by(_HISTORY.at.desc(), _HISTORY.instance_id.desc(), _HISTORY.seq.desc())
    .limit(bindparam("most"))
)


class History:
    """Read, verify and append to the audit log. Each process instance has its own hash chain of entries."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def attest(self, instance_id: str, kind: str, details: Mapping[str, object], *, element_id: str | None) -> None:
        """Append an application-defined audit entry in the actor's name. The caller must check permissions first.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        instance = lock_instance(self._tx, parse_id(instance_id, InstanceNotFound))
        instance.record(kind, element_id, details, by=self._tx.actor)
        instance.save()

    def of_instance(
        self, instance_id: str, *, limit: int = 1_000, after: int = 0, kinds: tuple[str, ...] | None = None
    ) -> list[HistoryEntry]:
        """List an instance's audit entries, oldest first. `after` is the last `seq` of the previous page.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        return self._read_entries(_OLDEST_FIRST, instance_id, limit, after, kinds)

    def latest(self, instance_id: str, *, limit: int = 100, kinds: tuple[str, ...] | None = None) -> list[HistoryEntry]:
        """List an instance's most recent audit entries, newest first.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        return self._read_entries(_NEWEST_FIRST, instance_id, limit, 0, kinds)

    def of_tree(self, root_id: str, *, limit: int = 1_000, kinds: tuple[str, ...] | None = None) -> list[HistoryEntry]:
        """List the most recent audit entries of a root instance and the instances that it called, newest first.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        return self._read_entries(_TREE, root_id, limit, 0, kinds)

    def search(self, wanted: HistoryFilter, *, limit: int = 100) -> list[HistoryEntry]:
        """Return one page of the audit entries of all instances that match a filter, newest first."""
        return [
            _to_entry(row)
            for row in self._tx.connection.execute(select_entries(wanted, bounded_page_size(self._tx, limit)))
        ]

    def latest_of(self, instance_ids: Collection[str], *, kinds: tuple[str, ...]) -> dict[str, HistoryEntry]:
        """Return each instance's latest audit entry of the given kinds. Instances without one are omitted."""
        instance_numbers = {int(instance_id) for instance_id in instance_ids}
        last = (
            select(_HISTORY.instance_id, func.max(_HISTORY.seq).label("seq"))
            .where(_HISTORY.instance_id.in_(instance_numbers), _HISTORY.kind.in_(kinds))
            .group_by(_HISTORY.instance_id)
            .subquery()
        )
        statement = _ENTRIES.join(last, (last.c.instance_id == _HISTORY.instance_id) & (last.c.seq == _HISTORY.seq))
        return {str(row.instance_id): _to_entry(row) for row in self._tx.connection.execute(statement)}

    def entered(self, instance_id: str) -> frozenset[str]:
        """Return the IDs of all elements that an instance has entered.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        instance_number = parse_id(instance_id, InstanceNotFound)
        entered = frozenset(self._tx.connection.execute(_ENTERED, {"run": instance_number}).scalars())
        if not entered:
            self._require_instance(instance_id)
        return entered

    def _read_entries(
        self,
        statement: Select[*tuple[Any, ...]],
        instance_id: str,
        limit: int,
        after: int,
        kinds: tuple[str, ...] | None,
    ) -> list[HistoryEntry]:
        values = {
            "run": parse_id(instance_id, InstanceNotFound),
            "after": after,
            "most": bounded_page_size(self._tx, limit),
        }
        entries = [
            _to_entry(row)
            for row in self._tx.connection.execute(
                _of_kinds(statement, None if kinds is None else tuple(kinds)), values
            )
        ]
        if not entries:
            self._require_instance(instance_id)
        return entries

    def _require_instance(self, instance_id: str) -> int:
        instance_number = parse_id(instance_id, InstanceNotFound)
        if self._tx.connection.execute(_EXISTS, {"run": instance_number}).first() is None:
            raise InstanceNotFound(instance_id=instance_id)
        return instance_number

    def export(self, file: BinaryIO, progress: Progress | None = None) -> int:
        """Write all audit entries as they were hashed, and return the count.

        This must be the transaction's first read.
        """
        return write_history(self._tx.connection, file, synchronous_or_none("progress", progress))

    def verify(self, progress: Progress | None = None, *, anchored: Marks | None = None) -> AuditReport:
        """Verify every audit chain and report its first invalid entry. This must be the transaction's first read.

        Args:
            progress: Called periodically with the number of verified chains and the total.
            anchored: The value of `AnchorSeries.anchored`, to compare the chains with anchors.
        """
        progress = synchronous_or_none("progress", progress)
        findings: list[AuditFinding] = []
        summary = verify_chains_of(self._tx.connection, found=findings.append, anchored=anchored, progress=progress)
        return AuditReport(
            instances=summary.chains,
            entries=summary.lines,
            findings=tuple(findings),
            heads=summary.heads,
            erased=summary.erased,
            removed=summary.removed,
        )


@lru_cache(maxsize=64)
def _of_kinds(statement: Select[*tuple[Any, ...]], kinds: tuple[str, ...] | None) -> Select[*tuple[Any, ...]]:
    """Add a filter by kind. The result is cached, because building a statement costs more than running it."""
    return statement if kinds is None else statement.where(_HISTORY.kind.in_(kinds))


def _to_entry(row: AnyRow) -> HistoryEntry:
    return HistoryEntry(
        instance_id=str(row.instance_id),
        seq=row.seq,
        at=row.at,
        actor=row.actor,
        # The position in which the actor was working.
        capacity=row.capacity,
        kind=row.kind,
        element_id=row.element_id,
        details=codec.loads(row.details),
        previous_hash=bytes(row.previous if row.previous is not None else GENESIS).hex(),
        hash=bytes(row.hash).hex(),
    )
