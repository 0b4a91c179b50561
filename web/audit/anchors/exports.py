"""Writes what an outsider needs to verify the history without us: its lines, the key, and how it is done."""

from __future__ import annotations

import csv
import io
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Final

from sqlalchemy import select
from typing_extensions import Buffer, override

from engine import ProcessEngine, PublicKey
from web.audit.anchors.authority_rows import COLUMNS, OF_PEOPLE, authority_rows
from workflows.cells import harmless
from workflows.organization.corrections import called
from workflows.organization.models import Person

PEOPLE: Final = "people.csv"
AUTHORITY: Final = "authority.csv"
_AT_ONCE: Final = 500
_GUIDE: Final = """\
How to verify this folder
=========================

anchor-*.txt   two lines each: canonical JSON in ASCII, and its Ed25519 signature in base64
*.pub          the public keys (PEM); `key` of an anchor is the beginning of the SHA-256 of the raw key
history.txt    one line for each line of the history, where it was exported: its hash, a blank, what was hashed
people.csv     with it, the names of the people whom it names by id, as the register had them at the export: a row for
               each name, earlier ones with the moment until which they held. Names are not hashed and prove nothing;
               of whoever was anonymised only the reference stands here. Delete the file when the audit is over.
authority.csv  with it, every acting order, and the appointments that people entered or that the history rests on:
               `capacity` as the history names it, the order's number and date, who asked for it and who approved it
               (empty where one acted alone; `given` as in 6; `operator` ran the command of "system").
               A row without `change` says what was entered then, and in `from_now`, `until_now` how it stands. Each
               later change is a row of its own, with the days before it, the capacity of who made it (`changed_as`),
               or the position whose term it only `follows`. It comes from the register and is not hashed either.

1. Signature of an anchor, with OpenSSL 3:
     head -n 1 anchor-X.txt | tr -d '\\n' > content; tail -n 1 anchor-X.txt | base64 -d > signature
     openssl pkeyutl -verify -pubin -inkey KEY.pub -rawin -in content -sigfile signature
2. Order of the anchors: `previous` of each is the SHA-256 of the first line (without its line feed) of the one before.
3. A chain: hash = SHA-256(hash of the line before, 32 bytes, zeros before the first line; then what was hashed, UTF-8).
   What was hashed is JSON: [instance, number, moment, actor, capacity, kind, element, details].
   A line from which something was taken (a person's name) keeps its hash, and does not fit it any more. Then a later
   line of that chain, of the kind values_erased, must say so: "lines" in its details gives for the number of the line
   the hash over what it reads now.
4. An anchor says [instance, lines, hash]: after that many lines the chain of that instance had that hash.
5. Papers: lines of the kinds edition_sent and edition_decided name plan, edition and hash, and each file with its
   SHA-256 ("files" of the edition, "kept" with the plan as a whole). Look for what `sha256sum BOOK.pdf` says.
   A file in "kept" with "superseded_by" counted no longer at that moment: the files with those hashes stood in its
   place. Older lines do not say so; they list "kept" in the order in which the files came.
6. By what right: "authority" in a line edition_decided is what the register said at that moment of who decided or
   signed. "administrator": they were one. "given", of the position or order by which they acted (or of the change
   that made it reach that day): by_two (others), by_one (another, alone), by_self (alone), by_self_and_one (they asked
   for it or approved it), by_system (or an operator's command), unknown. With "asked_by", "approved_by", "entered".
   "ways_in": when another person could last get into their account, by kind (slip_used, invitation_used, made,
   readdressed, readdressed_used, password, address, second_step, office_account), with "asked_by", "approved_by"
   (empty: alone) and "at".
7. A line kept_files_changed names files "added" to or "removed" from the plan as a whole, and "after" which decision.
8. A line letter_kept names the files that were "printed" of a letter or of minutes, and which print it "replaces".
9. A line recorded_from_paper precedes each task that was completed from paper; edition_decided repeats its "paper".
   The actor of these lines recorded the paper and did not decide, and their moment is the time of entry. "paper" has
   the letter's number ("reference"), its real date ("dated"), the SHA-256 of the "scan", "recorded_by", "confirmed_by".

What this proves, and what not
------------------------------

Proven: a line that an anchor covers has not changed since that anchor was signed, its files' hashes and its "authority"
included. That holds only if you have the key, and best the anchors, from elsewhere than this folder.

Not proven:
- Lines newer than the last anchor. They could have been rewritten together with their hashes: export again after the
  next anchor, which the operator can make at once with `saanphaen audit anchor`.
- authority.csv and people.csv. No hash or signature covers them or the register they come from, and a list of
  checksums in this folder would not change that. Compare authority.csv with "authority" in the lines, and with the
  orders on paper.
- Who was an administrator or gave a position, where there is no "authority": in older lines, and for decisions on no
  edition. Only authority.csv tells (administrators hold system_admin@TH).
- That the register was true when a line was written, or who sat at the keyboard.

docs/audit.md of Saanphaen tells more, with a program that does all of it.
"""


def write_guide(folder: Path, keys: Sequence[PublicKey]) -> None:
    """Write how to verify, and the public keys."""
    (folder / "HOW-TO-VERIFY.txt").write_text(_GUIDE, "ascii")
    for key in keys:
        (folder / f"{key.id}.pub").write_bytes(key.pem)


def write_history(engine: ProcessEngine, path: Path, tell: Callable[[int, int], None]) -> int:
    """Write all lines of the history as they were hashed, in one state, and beside them the names of its people.

    Only the owner may read either. Returns how many lines.
    """
    with engine.reading() as read:
        known = {person.encode() for person in read.session.scalars(select(Person.id))}
    with _Naming(io.FileIO(_private(path), "w"), known) as file:
        lines = engine.export_history(file, tell)
    named = {person.decode() for person in file.named}
    named |= _write_authority(engine, _private(path.with_name(AUTHORITY)), named)
    _write_people(engine, _private(path.with_name(PEOPLE)), sorted(named))
    return lines


def _write_authority(engine: ProcessEngine, path: Path, acting: set[str]) -> set[str]:
    """Write by what people could act; returns whom that names."""
    named: set[str] = set()
    with path.open("w", encoding="utf-8-sig", newline="") as file, engine.reading() as read:
        rows = csv.DictWriter(file, COLUMNS)
        rows.writeheader()
        for row in authority_rows(read.session, acting):
            rows.writerow(row)
            named |= {row.get(column, "") for column in OF_PEOPLE}
    return named


class _Naming(io.BufferedWriter):
    """A file that notes which of some ids stand as texts in the lines of JSON that are written to it."""

    def __init__(self, raw: io.FileIO, known: set[bytes]) -> None:
        super().__init__(raw)
        self._known = known
        self.named: set[bytes] = set()

    @override
    def write(self, line: Buffer, /) -> int:
        self.named |= self._known.intersection(bytes(line).replace(b"\\", b"").split(b'"'))
        return super().write(line)


def _write_people(engine: ProcessEngine, path: Path, people: Sequence[str]) -> None:
    with path.open("w", encoding="utf-8-sig", newline="") as file, engine.reading() as read:
        rows = csv.writer(file)
        rows.writerow(("id", "name", "until"))
        for start in range(0, len(people), _AT_ONCE):
            for person, one in sorted(called(read.session, people[start : start + _AT_ONCE]).items()):
                rows.writerows((person, harmless(name), until.isoformat()) for until, name in one.earlier)
                rows.writerow((person, harmless(one.name), ""))


def _private(path: Path) -> Path:
    path.touch(mode=0o600)
    path.chmod(0o600)
    return path
