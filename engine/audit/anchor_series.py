"""Reads audit anchors that were stored outside the database, and checks their signatures and order.

The audit entries of each process instance form a hash chain, and an anchor is a signed checkpoint of those chains. A
mark is an anchor's record of one chain: its number of entries (`lines`) and its last hash (`head`).
"""

from __future__ import annotations

import datetime as dt
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from types import TracebackType
from typing import Final, Self

from saanphaen.engine.audit.anchors import NO_PREVIOUS_HASH, Anchor, SignedAnchor, format_audit_timestamp
from saanphaen.engine.audit.keys import PublicKey
from saanphaen.engine.audit.verification import Mark, Marks
from saanphaen.engine.errors import InvalidArgument
from saanphaen.engine.store.sqlite import sqlite3
from saanphaen.engine.views import AnchorFinding

GRACE: Final = dt.timedelta(days=1)
"""How much older than an anchor an audit entry may be without being covered by that anchor.

The margin allows for long transactions and for corrections of the system clock.
"""

_CREATE_MARK_TABLE: Final = (
    "CREATE TABLE mark (instance_id INTEGER, lines INTEGER, head BLOB, anchor INTEGER,"
    " PRIMARY KEY (instance_id, lines, head)) WITHOUT ROWID"
)
_INSERT_MARK: Final = "INSERT OR IGNORE INTO mark VALUES (?, ?, ?, ?)"
_SELECT_MARKS: Final = "SELECT instance_id, lines, head, anchor FROM mark ORDER BY instance_id, lines, anchor"
_COUNT_COVERED_ENTRIES: Final = (
    "SELECT coalesce(sum(most), 0) FROM (SELECT max(lines) AS most FROM mark GROUP BY instance_id)"
)


class AnchorSeries:
    """A sequence of signed audit anchors, checked against the given public keys.

    Pass it to `ProcessEngine.verify_audit`. Anchors can list millions of chains, so the data is kept in a temporary
    file. Use the object as a context manager, or call `close`.

    `last_valid` gives, by key ID, the number of the last anchor for which a replaced key is trusted.
    """

    def __init__(self, keys: Sequence[PublicKey], *, last_valid: Mapping[str, int] | None = None) -> None:
        self._last_valid = dict(last_valid or {})
        self._keys: Mapping[str, PublicKey] = {key.id: key for key in keys}
        self._folder = tempfile.TemporaryDirectory(prefix="saanphaen-anchors-")
        self._marks = sqlite3.connect(Path(self._folder.name) / "marks", isolation_level=None, check_same_thread=False)
        for statement in ("PRAGMA journal_mode = OFF", "PRAGMA synchronous = OFF", _CREATE_MARK_TABLE):
            self._marks.execute(statement)
        # By sequence number, the earliest allowed timestamp of the entries that an anchor is the first to cover.
        self._earliest_time_by_anchor: dict[int | None, str] = {}
        self._last_anchor: SignedAnchor | None = None
        self._last_sequence = 0
        self._hashes: dict[int, str] = {}
        # The time of the latest anchor that listed all changed chains.
        self._complete_at: dt.datetime | None = None
        self.findings: list[AnchorFinding] = []
        self.count = 0
        # By key ID, the sequence number of the first accepted anchor that names the key.
        self.first_sequence_by_key: dict[str, int] = {}
        # By key ID, the highest sequence number among the accepted anchors that name the key.
        self.last_sequence_by_key: dict[str, int] = {}
        # The IDs of the keys that rejected anchors name, but that the caller did not give.
        self.unknown_key_ids: set[str] = set()
        # The IDs of the keys that signed anchors after their last valid one.
        self.replaced_key_ids: set[str] = set()

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, _kind: type[BaseException] | None, _error: BaseException | None, _trace: TracebackType | None
    ) -> None:
        self.close()

    def close(self) -> None:
        """Delete the temporary file."""
        self._marks.close()
        self._folder.cleanup()

    def add(self, anchors: Iterable[SignedAnchor]) -> None:
        """Add anchors in sequence order. An invalid anchor is recorded in `findings` and raises no error."""
        self._marks.execute("BEGIN")
        for signed in anchors:
            try:
                anchor = signed.anchor
            except InvalidArgument as error:
                self._add_finding(0, error.message)
                continue
            self._add_anchor(signed, anchor)
        self._marks.execute("COMMIT")

    def compare(self, own: Iterable[SignedAnchor]) -> None:
        """Record a finding for each added anchor that differs from, or is missing in, the database's `own` anchors."""
        stored_hashes = {signed.anchor.sequence: signed.hash for signed in own}
        for sequence, anchor_hash in self._hashes.items():
            if stored_hashes.get(sequence) != anchor_hash:
                self._add_finding(
                    sequence, f"Expected anchor {sequence} in the database as it was sent, but it is not there."
                )

    @property
    def anchored(self) -> Marks:
        """The chain lengths and hashes that the added anchors attest."""
        since = {**self._earliest_time_by_anchor}
        if self._complete_at is not None:
            since[None] = format_audit_timestamp(self._complete_at - GRACE)
        return Marks(self._read_marks(), since)

    @property
    def last_at(self) -> dt.datetime | None:
        """The time of the last anchor, or None if no anchor was added."""
        return self._last_anchor.anchor.at if self._last_anchor is not None else None

    @property
    def covered(self) -> int:
        """The total number of audit entries that the anchors cover."""
        return int(self._marks.execute(_COUNT_COVERED_ENTRIES).fetchone()[0])

    def _add_anchor(self, signed: SignedAnchor, anchor: Anchor) -> None:
        number = anchor.sequence
        if (reason := self._find_signature_problem(signed, anchor)) is not None:
            self._add_finding(number, reason)
            return  # An anchor without a valid signature proves nothing.
        if self._last_anchor is not None and signed.content == self._last_anchor.content:
            return  # The same file was added twice.
        self.count += 1
        if (reason := self._find_sequence_problem(anchor)) is not None:
            self._add_finding(number, reason)
        self._last_anchor = signed
        self._last_sequence = number
        self.first_sequence_by_key.setdefault(anchor.key, number)
        self.last_sequence_by_key[anchor.key] = max(number, self.last_sequence_by_key.get(anchor.key, 0))
        self._hashes[number] = signed.hash
        if self._complete_at is not None:
            self._earliest_time_by_anchor[number] = format_audit_timestamp(self._complete_at - GRACE)
        if anchor.complete:
            self._complete_at = anchor.at
        self._marks.executemany(
            _INSERT_MARK, ((chain.instance_id, chain.lines, chain.head, number) for chain in anchor.chains)
        )

    def _find_signature_problem(self, signed: SignedAnchor, anchor: Anchor) -> str | None:
        if not self._keys:
            return None  # By passing no keys, the caller has chosen to skip this check.
        key = self._keys.get(anchor.key)
        if key is None:
            self.unknown_key_ids.add(anchor.key)
            return f"Expected anchor {anchor.sequence} under a key that was given, but it names {anchor.key}."
        if not signed.is_signed_by(key):
            return f"Expected anchor {anchor.sequence} with its signature, but the signature does not fit."
        if anchor.sequence > self._last_valid.get(key.id, anchor.sequence):
            self.replaced_key_ids.add(key.id)
            return f"Expected anchor {anchor.sequence} under a valid key, but the key {key.id} was replaced."
        return None

    def _find_sequence_problem(self, anchor: Anchor) -> str | None:
        number = anchor.sequence
        if self._last_anchor is None:
            if number == 1 and anchor.previous != NO_PREVIOUS_HASH:
                return "Expected the first anchor to follow none, but it does."
            return None
        if number == self._last_sequence:
            return f"Expected one anchor {number}, but there are two that differ: the history was wound back."
        if number != self._last_sequence + 1:
            return f"Expected anchor {self._last_sequence + 1}, but it is missing."
        if anchor.previous != self._last_anchor.hash:
            return f"Expected anchor {number} to follow anchor {number - 1}, but it follows another one."
        return None

    def _add_finding(self, sequence: int, reason: str) -> None:
        self.findings.append(AnchorFinding(sequence, reason))

    def _read_marks(self) -> Iterator[Mark]:
        for row in self._marks.execute(_SELECT_MARKS):
            yield Mark(*row)


def read_anchors(path: Path) -> Iterator[SignedAnchor]:
    """Read one anchor file, or all `anchor-*.txt` files of a folder in sequence order.

    Raises:
        InvalidArgument: The folder has no anchors, or a file is not an anchor.
        OSError: A file cannot be read.
    """
    files = sorted(path.glob("anchor-*.txt")) if path.is_dir() else [path]
    if not files:
        raise InvalidArgument(f"Expected anchors in {path}, but there are none.")
    for file in files:
        try:
            yield SignedAnchor.read(file.read_bytes())
        except InvalidArgument as error:
            raise InvalidArgument(f"{file}: {error.message}") from error


def file_name(signed: SignedAnchor) -> str:
    """Return an anchor's file name, which has its sequence number for sorting and part of its hash for uniqueness."""
    return f"anchor-{signed.anchor.sequence:010d}-{signed.hash[:8]}.txt"
