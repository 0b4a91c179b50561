"""The list of the audit anchors that this installation signed, which is kept outside the database.

Whoever has a stolen key and database access can forge any anchor in the database, but cannot add it to this list. Each
line begins with the ID of a key and ends with the SHA-256 of an anchor. Between them are the anchor's number and, if
the line was copied from the database, the word "adopted". A line may name an anchor that a rollback or a restore has
removed.
"""

from __future__ import annotations

import logging
import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from saanphaen.engine import InvalidArgument, PublicKey, SignedAnchor
from saanphaen.web.administration.backups.file_ownership import copy_ownership

log = logging.getLogger(__name__)

FILE_NAME: Final = "signed-anchors.txt"
_ADOPTED: Final = "adopted"


@dataclass(frozen=True, slots=True)
class AnchorSummary:
    """An anchor without its chains, which can be large."""

    key: str
    sequence: int
    hash: str
    previous: str


def summaries(anchors: Iterable[SignedAnchor], keys: Mapping[str, PublicKey] | None = None) -> Iterator[AnchorSummary]:
    """Summarise the readable anchors. Leave out those that name one of `keys` but lack its signature."""
    for signed in anchors:
        try:
            anchor = signed.anchor
        except InvalidArgument:
            continue  # The verification reports it.
        if keys is None or anchor.key not in keys or signed.is_signed_by(keys[anchor.key]):
            yield AnchorSummary(anchor.key, anchor.sequence, signed.hash, anchor.previous)


def in_succession(anchors: Iterable[AnchorSummary], current_id: str | None) -> Iterator[AnchorSummary]:
    """Leave out each anchor whose key had already been succeeded by another. No key succeeds the current one."""
    keys: list[str] = []
    for anchor in anchors:
        if anchor.key not in keys and current_id not in keys:
            keys.append(anchor.key)
        if anchor.key == keys[-1]:
            yield anchor


def continued_by(key_id: str | None, anchors: Sequence[AnchorSummary]) -> list[AnchorSummary]:
    """Return the key's anchors, preceded by those that its first one attests through the `previous` hashes."""
    own = [anchor for anchor in anchors if anchor.key == key_id]
    by_hash = {anchor.hash: anchor for anchor in anchors}
    attested = own[:1]
    while attested and attested[-1].previous in by_hash:
        attested.append(by_hash[attested[-1].previous])
    return [*reversed(attested), *own[1:]]


class SigningRecord:
    """The list in a data folder. A failure to write it is logged, and does not stop the anchoring."""

    def __init__(self, data_dir: Path) -> None:
        self.path = data_dir / FILE_NAME

    def read(self, *, with_adopted: bool = True) -> dict[str, set[str]]:
        """Return the hashes of the listed anchors by the ID of their key.

        Raises:
            OSError: The list exists but cannot be read.
        """
        hashes: dict[str, set[str]] = {}
        for fields in self._lines():
            if with_adopted or _ADOPTED not in fields:
                hashes.setdefault(fields[0], set()).add(fields[-1])
        return hashes

    def is_replaced(self, key_id: str) -> bool:
        """Return whether another key began to sign after this one. Lines that an operator added have no order."""
        with suppress(OSError):
            key_ids = list(dict.fromkeys(fields[0] for fields in self._lines() if fields[2:]))
            return key_id in key_ids[:-1]
        return False

    def begin(self, existing: Iterable[SignedAnchor], current: PublicKey) -> None:
        """Start a missing or empty list with those of the database's anchors that are trusted without a list."""
        try:
            if not self.read():
                self.path.parent.mkdir(parents=True, exist_ok=True)
                anchors = continued_by(current.id, list(summaries(existing, {current.id: current})))
                self._append(in_succession(anchors, current.id), is_adopted=True)
                copy_ownership(self.path, like=self.path.parent)
        except OSError as error:
            log.warning("anchor_not_recorded", extra={"kind": type(error).__name__})

    def add(self, anchors: Iterable[SignedAnchor]) -> None:
        """Add new anchors. A missing list is left for `begin`, because it would lack the earlier ones."""
        try:
            self.path.stat()
            self._append(summaries(anchors))
        except OSError as error:
            log.warning("anchor_not_recorded", extra={"kind": type(error).__name__})

    def _lines(self) -> list[list[str]]:
        with suppress(FileNotFoundError):
            return list(filter(None, map(str.split, self.path.read_text("ascii", "replace").splitlines())))
        return []

    def _append(self, anchors: Iterable[AnchorSummary], *, is_adopted: bool = False) -> None:
        mark = f" {_ADOPTED}" if is_adopted else ""
        lines = "".join(f"{anchor.key} {anchor.sequence}{mark} {anchor.hash}\n" for anchor in anchors)
        with self.path.open("a", encoding="ascii", errors="replace") as file:
            file.write(lines)
            file.flush()
            os.fsync(file.fileno())
