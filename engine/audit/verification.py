"""Verifies audit chains from a stream of raw rows, which come from a database, a dump or an export.

An audit chain consists of the audit entries of one process instance, each hashed together with the previous one. An
anchor is a signed checkpoint of the chains, which reveals a chain that was rewritten as a whole. Messages and public
fields call an audit entry a "line".
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import groupby
from operator import itemgetter
from typing import Any, Final, Generic, NamedTuple, TypeVar

import orjson

from saanphaen.engine.audit.removals import Removal
from saanphaen.engine.audit.trail import GENESIS
from saanphaen.engine.views import AuditFinding

AuditEntryRow = tuple[Any, ...]
"""A raw audit entry, whose values can have any type if the row was forged.

The columns are the instance ID (0), sequence number (1), timestamp as hashed (2), actor (3), position in which the
actor acted (4), kind (5), element ID (6), details (7) and hash (8).
"""

Progress = Callable[[int, int], None]
"""A callback that receives the number of verified chains and the total."""

_PROGRESS_INTERVAL: Final = 500
ERASED: Final = "values_erased"
"""The kind of audit entry that attests that a person's name was erased from earlier entries at their request."""


class StoredChainHead(NamedTuple):
    """The number of audit entries (`lines`) and the last hash (`head`) that are stored in an instance's row."""

    instance_id: int
    lines: Any
    head: Any


class Mark(NamedTuple):
    """An anchor's record that an instance's chain had the hash `head` after `lines` entries."""

    instance_id: int
    lines: int
    head: bytes
    # The anchor's sequence number.
    anchor: int


class Seen(NamedTuple):
    """The totals of a verification. `lines` is the number of audit entries."""

    chains: int
    lines: int
    erased: int  # The number of entries with erased values that later entries of their chain attest.
    heads: str  # One SHA-256 hash for all chains, over an "instance:lines:head" line per instance, in order.
    removed: int  # The number of purged instances, which `chains` and `lines` do not include.


class Marks(NamedTuple):
    """The records of all anchors, against which the audit chains are compared.

    `marks` is sorted by instance and number of entries. `since` maps an anchor's sequence number to the earliest
    allowed timestamp of the entries that this anchor is the first to cover. Its key None applies to entries that no
    anchor covers yet.
    """

    marks: Iterable[Mark] = ()
    since: Mapping[int | None, str] = {}


def verify_chains(
    heads: Iterable[StoredChainHead],
    entries: Iterable[AuditEntryRow],
    *,
    on_finding: Callable[[AuditFinding], None],
    removals: Iterable[Removal] = (),
    anchored: Marks | None = None,
    total: int = 0,
    progress: Progress | None = None,
) -> Seen:
    """Recompute every audit chain, and report the first invalid entry of each.

    Args:
        heads: The chain heads of all instances, sorted by instance ID.
        entries: The audit entries of all instances, sorted by instance ID and sequence number.
        on_finding: Called with a finding for each chain that fails verification.
        removals: The records of all purged instances, sorted by instance ID.
        anchored: The anchors' records to compare the chains with.
        total: How many chains are expected, for `progress`.
        progress: Called periodically with the number of verified chains and the total.
    """
    anchor_marks = anchored or Marks()
    verifier = _AuditVerifier(_MergeCursor(anchor_marks.marks), _MergeCursor(removals), anchor_marks.since, on_finding)
    stored_heads = _MergeCursor(heads)
    for instance_id, chain in groupby(entries, itemgetter(0)):
        if type(instance_id) is not int:
            on_finding(AuditFinding(str(instance_id), 1, "Expected lines of an instance, but these name none."))
            continue
        for head in stored_heads.before(instance_id):
            verifier.verify_chain(head, ())
        instance_head = next(stored_heads.at(instance_id), None)
        if instance_head is not None:
            verifier.verify_chain(instance_head, chain)
        else:
            verifier.report_orphaned_entries(instance_id, chain)
        if progress is not None and verifier.chain_count % _PROGRESS_INTERVAL == 0:
            progress(verifier.chain_count, max(total, verifier.chain_count))
    for head in stored_heads.rest():
        verifier.verify_chain(head, ())
    verifier.verify_removals(verifier.removals.rest())
    verifier.report_missing_instances(verifier.marks.rest())
    if progress is not None:
        progress(verifier.chain_count, verifier.chain_count)
    return Seen(
        verifier.chain_count, verifier.lines, verifier.erased_count, verifier.state.hexdigest(), verifier.removed_count
    )


_Row = TypeVar("_Row", bound=tuple[Any, ...])


class _MergeCursor(Generic[_Row]):
    """A forward-only cursor over rows sorted by instance ID, for merging them with another sorted stream."""

    def __init__(self, rows: Iterable[_Row]) -> None:
        self._rows = iter(rows)
        self._next: _Row | None = next(self._rows, None)

    def before(self, instance_id: int) -> Iterator[_Row]:
        """Yield the remaining rows of instances with a lower ID."""
        while (row := self._next) is not None and row[0] < instance_id:
            self._next = next(self._rows, None)
            yield row

    def at(self, instance_id: int) -> Iterator[_Row]:
        """Yield the rows of the given instance."""
        while (row := self._next) is not None and row[0] == instance_id:
            self._next = next(self._rows, None)
            yield row

    def rest(self) -> Iterator[_Row]:
        """Yield all remaining rows."""
        while (row := self._next) is not None:
            self._next = next(self._rows, None)
            yield row


class _AuditVerifier:
    """Verifies one chain after another, reports the findings and keeps the totals."""

    def __init__(
        self,
        marks: _MergeCursor[Mark],
        removals: _MergeCursor[Removal],
        since: Mapping[int | None, str],
        on_finding: Callable[[AuditFinding], None],
    ) -> None:
        self.marks = marks
        self.removals = removals
        self.chain_count = self.lines = self.erased_count = self.removed_count = 0
        self.state = hashlib.sha256()
        self._since = since
        self._on_finding = on_finding

    def verify_chain(self, head: StoredChainHead, rows: Iterable[AuditEntryRow]) -> None:
        self._advance_to(head.instance_id)
        self.chain_count += 1
        self.state.update(f"{head.instance_id}:{head.lines}:{_as_hex(head.head)}\n".encode())
        walk = _ChainWalk(list(self.marks.at(head.instance_id)), self._since)
        reason = walk.verify_entries(rows) or walk.verify_head(head)
        if reason is not None:
            self._on_finding(AuditFinding(str(head.instance_id), max(walk.at, 1), reason))
        self.lines += walk.entries_read + sum(1 for _row in rows)
        self.erased_count += walk.erased

    def report_orphaned_entries(self, instance_id: int, rows: Iterable[AuditEntryRow]) -> None:
        """Report audit entries whose instance no longer exists."""
        self._advance_to(instance_id)
        self.lines += sum(1 for _row in rows)
        self._on_finding(AuditFinding(str(instance_id), 1, "Expected the instance of these lines, but it was removed."))
        for _mark in self.marks.at(instance_id):
            pass  # Skip the instance's marks, which would only repeat the finding.

    def _advance_to(self, instance_id: int) -> None:
        """Check the removed instances before one that still has rows, which must have no removal record itself."""
        self.verify_removals(self.removals.before(instance_id))
        self.report_missing_instances(self.marks.before(instance_id))
        for _removal in self.removals.at(instance_id):
            self._on_finding(
                AuditFinding(str(instance_id), 1, "Expected no rows of a purged instance, but it has some.")
            )

    def verify_removals(self, removals: Iterable[Removal]) -> None:
        """Compare the records of purged instances with their own hashes and with the anchors."""
        for removal in removals:
            self.report_missing_instances(self.marks.before(removal.instance_id))
            self.removed_count += 1
            self.state.update(f"{removal.instance_id}:{removal.seq}:{_as_hex(removal.hash)}\n".encode())
            if fault := self._find_removal_fault(removal, list(self.marks.at(removal.instance_id))):
                self._on_finding(AuditFinding(str(removal.instance_id), *fault))

    def _find_removal_fault(self, removal: Removal, marks: list[Mark]) -> tuple[int, str] | None:
        """Return the number of the first invalid entry of a purged instance's chain, and the reason."""
        if not removal.is_intact():
            return 1, "Expected the record of the instance's removal as it was written, but it was altered."
        for mark in marks:
            if mark.lines > removal.seq:
                return removal.seq, _cut_message(mark, removal.seq - 1)
            if not removal.had_hash(mark.lines, mark.head):
                return mark.lines, _rewritten_message(mark)
        first_anchor = next((mark.anchor for mark in marks if mark.lines == removal.seq), None)
        if str(removal.at) < self._since.get(first_anchor, ""):
            return removal.seq, _backdated_message(removal.seq)
        return None

    def report_missing_instances(self, marks: Iterable[Mark]) -> None:
        """Report instances that are listed in an anchor but missing from the audit log."""
        for instance_id, group in groupby(marks, itemgetter(0)):
            first = next(group)
            self._on_finding(
                AuditFinding(
                    str(instance_id), 1, f"Expected the instance that anchor {first.anchor} holds, but it was removed."
                )
            )


class _ChainWalk:
    """Verifies one chain from its first entry to its head."""

    def __init__(self, marks: list[Mark], since: Mapping[int | None, str]) -> None:
        self.entries_read = 0
        self.at = 0
        self._head = GENESIS
        self._marks = marks
        # The recomputed hash of each entry that differs from its stored hash, by sequence number.
        self._changed: dict[int, str] = {}
        self._attested: dict[int, str] = {}  # The hash that each entry must have after an attested erasure.
        self._since = since

    @property
    def erased(self) -> int:
        """The number of entries that differ from their stored hash but match the hash that a later entry attests."""
        return sum(self._attested.get(seq) == recomputed_hash for seq, recomputed_hash in self._changed.items())

    def verify_entries(self, rows: Iterable[AuditEntryRow]) -> str | None:
        """Verify the chain's entries, and return the reason why one is invalid, or None."""
        reason = self._recompute_hashes(rows)
        for seq, recomputed_hash in self._changed.items():
            if self._attested.get(seq) != recomputed_hash:
                self.at = seq
                return _altered_message(seq)
        return reason

    def _recompute_hashes(self, rows: Iterable[AuditEntryRow]) -> str | None:  # noqa: C901 (one loop over millions of lines)
        """Check each entry's number, hash and anchors, and return the reason for the first failure, or None.

        A hash mismatch is only recorded in `_changed`, because a later entry may attest it as an erasure.
        """
        marks = iter(self._marks)
        mark = next(marks, None)
        earliest_allowed = self._since.get(mark.anchor if mark is not None else None, "")
        seq = 0
        head = GENESIS
        dumps = orjson.dumps
        sha256 = hashlib.sha256
        for row in rows:
            seq += 1
            self.at = self.entries_read = seq
            if row[1] != seq:
                return f"Expected line {seq}, but it was removed."
            try:
                head = sha256(head + dumps(row[:8])).digest()
            except (TypeError, ValueError):  # The row has a value of a type that the engine never writes.
                head = b""
            if head != row[8]:
                if type(row[8]) is not bytes or not head:
                    return _altered_message(seq)
                self._changed[seq] = head.hex()
                head = row[8]
            elif row[5] == ERASED:
                self._record_erasure(seq, row[7])
            if earliest_allowed and str(row[2]) < earliest_allowed:
                return _backdated_message(seq)
            while mark is not None and mark.lines == seq:
                if mark.head != head:
                    return _rewritten_message(mark)
                mark = next(marks, None)
                earliest_allowed = self._since.get(mark.anchor if mark is not None else None, "")
        self._head = head
        if mark is not None:
            self.at = seq + 1
            return _cut_message(mark, seq)
        return None

    def _record_erasure(self, erasure_seq: int, details: Any) -> None:
        """Record the hashes that an erasure entry attests for earlier entries (see engine/services/erasure.py)."""
        try:
            hashes = orjson.loads(details)["lines"]
            self._attested |= {
                int(seq): str(entry_hash) for seq, entry_hash in hashes.items() if int(seq) < erasure_seq
            }
        except (ValueError, TypeError, KeyError, AttributeError):
            return  # Malformed details are forged, so they attest nothing.

    def verify_head(self, head: StoredChainHead) -> str | None:
        """Compare the chain with the length and hash stored in its instance, and describe any mismatch."""
        if head.lines != self.at:
            reason = f"Expected {head.lines} lines, but the chain has {self.at}."
            self.at = min(self.at, head.lines) + 1 if isinstance(head.lines, int) else 1
            return reason
        if head.head != self._head:
            return "Expected the chain to end in the head of its instance, but it does not."
        return None


def _altered_message(seq: int) -> str:
    return f"Expected line {seq} as it was written, but it was altered or moved."


def _backdated_message(seq: int) -> str:
    return f"Expected line {seq} in the anchors of its day, but it was written later than it says."


def _rewritten_message(mark: Mark) -> str:
    return f"Expected line {mark.lines} as anchor {mark.anchor} holds it, but the chain was rewritten."


def _cut_message(mark: Mark, entry_count: int) -> str:
    return f"Expected {mark.lines} lines as anchor {mark.anchor} holds them, but the chain has {entry_count}."


def _as_hex(head: Any) -> str:
    return head.hex() if isinstance(head, bytes) else str(head)
