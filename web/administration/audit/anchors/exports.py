"""Exports the audit log, the public keys and instructions, so that an outsider can verify the log independently."""

from __future__ import annotations

import io
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Final

from sqlalchemy import select
from typing_extensions import Buffer, override

from saanphaen.engine import ProcessEngine, PublicKey
from saanphaen.web.administration.audit.anchors.authority_rows import COLUMNS, PERSON_COLUMNS, authority_rows
from saanphaen.workflows.core.spreadsheets import csv_lines
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.corrections import name_histories

PEOPLE: Final = "people.csv"
AUTHORITY: Final = "authority.csv"
_BATCH_SIZE: Final = 500
_GUIDE: Final = """\
How to verify this folder
=========================

This folder is an export from Saanphaen's audit log. The log has one hash chain of entries for each process instance.
An anchor is a signed checkpoint of these chains. The staff register is Saanphaen's record of people and positions.

anchor-*.txt   Each anchor has two lines: canonical JSON in ASCII, and its Ed25519 signature in base64.
*.pub          These are the public keys (PEM). An anchor's `key` is the beginning of the SHA-256 of the raw key.
history.txt    This file is present if the log itself was exported. Each line is one entry: its hash, a space, and the
               content that was hashed.
people.csv     This file accompanies history.txt and gives the names for its person IDs, as the staff register had
               them at the time of export. Each name has a row, and a former name shows until when it was valid.
               Names are not hashed and prove nothing. An anonymised person has only a reference in place of a name.
               Delete this file when the audit is over.
authority.csv  This file accompanies history.txt. It comes from the staff register and is not hashed. It lists every
               acting order (an order to act in another's position), and the appointments that users entered or that
               the log relies on. A row gives the `capacity` (the position or order, as the log names it), the order's
               number and date, and who requested and approved it. The approver is empty if one person acted alone.
               Item 6 explains `given`. `operator` is the person who ran a command that is recorded as "system".
               A row with an empty `change` shows what was first entered, with the current dates in `from_now` and
               `until_now`. Each later change has its own row with the previous dates. That row gives the capacity of
               the person who made the change (`changed_as`) or, for an automatic change, the position whose term of
               office caused it (`follows`).

1. Verify each anchor's signature with OpenSSL 3:
     head -n 1 anchor-X.txt | tr -d '\\n' > content; tail -n 1 anchor-X.txt | base64 -d > signature
     openssl pkeyutl -verify -pubin -inkey KEY.pub -rawin -in content -sigfile signature
   If the key was replaced, ask the operator for the SHA-256 of each earlier key's last valid anchor (item 2 explains
   the hash). That anchor must be present, and you must reject any later anchor of that key. Without the hash, reject
   an earlier key's anchors once its successor or the current key has signed.
2. Check the order of the anchors. Each anchor's `previous` is the SHA-256 of the preceding anchor's first line,
   without its line feed.
3. Check each chain. An entry's hash is the SHA-256 of the previous entry's hash (32 bytes, all zero for the first
   entry) followed by the entry's content in UTF-8.
   The content is JSON: [instance, number, time, actor, capacity, kind, element, details].
   If data such as a person's name was erased from an entry, the entry keeps its original hash, which no longer
   matches. A later values_erased entry in the same chain must record this: "lines" in its details maps the changed
   entry's number to the hash calculated from its current content.
4. Compare the chains with the anchors. An anchor lists [instance, count, hash], which means that the chain of that
   instance had that hash after that many entries.
5. Check the documents. Entries of the kinds edition_sent and edition_decided give the plan, its edition (numbered
   version), the edition's hash and each file's SHA-256. "files" lists the edition's files, and "kept" lists those of
   the plan as a whole. To check a file, run `sha256sum BOOK.pdf` and search the entries for the result.
   A file in "kept" that has "superseded_by" had already been replaced by the files with those hashes. Older entries do
   not record replacements; they list "kept" in the order in which the files were added.
6. Check the authority of the person who decided or signed. In an edition_decided entry, "authority" is what the staff
   register said about that person at the time. "administrator" says whether they were an administrator.
   "given" says who granted their position or acting order, or made the change that extended it to that day:
   - by_two: two other people.
   - by_one: one other person, acting alone.
   - by_self: the person themselves, acting alone.
   - by_self_and_one: the person themselves, as requester or approver, and one other person.
   - by_system: the system, or a command run by the server's operator.
   - unknown: it is not known who granted it.
   "asked_by", "approved_by" and "entered" give the requester, the approver and the time when it was entered.
   "ways_in" lists the latest event of each kind that could have given somebody else access to the person's account:
   - slip_used, invitation_used: a printed password link or a printed invitation was used.
   - made: the account was created with a password that somebody else knew.
   - readdressed, readdressed_used: an unused account's email address was changed, or the link sent there was used.
   - password, address: somebody else set the password, or changed the email address.
   - second_step: the second sign-in factor was reset.
   - office_account: the single sign-on account was unlinked, so that another could be linked.
   Each event has "asked_by", "approved_by" (empty if one person acted alone) and its time, "at".
7. A kept_files_changed entry lists files that were "added" to or "removed" from the plan as a whole. "after" names the
   decision that preceded the change.
8. A letter_kept entry lists, in "printed", the files generated for an official letter or for minutes. "replaces" names
   the earlier printed version that they replace. An edition_printed entry lists, in "printed", the forms generated
   so far from the edition with this "hash". An edition_decided entry lists those that existed then.
9. In a plan's history, a recorded_from_paper entry precedes each task that was completed from a paper document, and
   edition_decided repeats its "paper" field. The actor of these entries recorded the document and did not make the
   decision. Their time is when the document was recorded. "paper" holds the letter's number ("reference"), its actual
   date ("dated"), the SHA-256 of the "scan", and who recorded and confirmed it ("recorded_by", "confirmed_by").
   A resolution on a project change has no such entry. If it came from paper, the task's variables include "paper",
   with the SHA-256 of the "scan" and the number of the confirmed "request", and the task's actor only recorded it.

What these checks prove
-----------------------

An entry that an anchor covers has not changed since that anchor was signed. This includes its file hashes and its
"authority". The proof holds only if you obtained the public key from a source other than this folder. Ideally, obtain
the anchors separately too.

The checks do not prove:
- That entries newer than the last anchor are unchanged. They could have been rewritten together with their hashes.
  Export again after the next anchor, which the operator can create immediately with `saanphaen audit anchor`.
- That authority.csv and people.csv are correct. No hash or signature covers them or the staff register, and a list of
  checksums in this folder would not change that. Compare authority.csv with "authority" in the entries, and with the
  orders on paper.
- Who was an administrator or who granted a position, if an entry has no "authority". It is absent from older entries
  and from decisions that concern no edition. The only source is then authority.csv, in which administrators hold the
  position system_admin@TH.
- That the staff register was correct when an entry was written, or who was actually using the account.

The program web/administration/audit/anchors/verify.py in Saanphaen's source performs checks 1 to 4. For more detail,
see docs/audit.md in Saanphaen's manual.
"""


def write_guide(folder: Path, keys: Sequence[PublicKey]) -> None:
    """Write the verification instructions and the public keys to a folder."""
    (folder / "HOW-TO-VERIFY.txt").write_text(_GUIDE, "ascii")
    for key in keys:
        (folder / f"{key.id}.pub").write_bytes(key.pem)


def write_history(engine: ProcessEngine, path: Path, report_progress: Callable[[int, int], None]) -> int:
    """Export a snapshot of the audit log exactly as it was hashed, and return the number of entries.

    people.csv and authority.csv are written to the same folder. Only their owner can read the three files.
    """
    with engine.reading() as read:
        person_ids = {person.encode() for person in read.session.scalars(select(Person.id))}
    with _PersonTrackingWriter(io.FileIO(_create_private_file(path), "w"), person_ids) as file:
        entry_count = engine.export_history(file, report_progress)
    mentioned_ids = {person.decode() for person in file.mentioned_ids}
    mentioned_ids |= _write_authority(engine, _create_private_file(path.with_name(AUTHORITY)), mentioned_ids)
    _write_people(engine, _create_private_file(path.with_name(PEOPLE)), sorted(mentioned_ids))
    return entry_count


def _write_authority(engine: ProcessEngine, path: Path, actor_ids: set[str]) -> set[str]:
    """Write authority.csv, and return the IDs of the people that it mentions."""
    mentioned_ids: set[str] = set()
    with path.open("w", encoding="utf-8-sig", newline="") as file, engine.reading() as read:
        file.writelines(csv_lines([COLUMNS]))
        for row in authority_rows(read.session, actor_ids):
            file.writelines(csv_lines([[row.get(column) for column in COLUMNS]]))
            mentioned_ids |= {row.get(column, "") for column in PERSON_COLUMNS}
    return mentioned_ids


class _PersonTrackingWriter(io.BufferedWriter):
    """A file writer that collects in `mentioned_ids` the person IDs that occur as strings in its JSON lines."""

    def __init__(self, raw: io.FileIO, person_ids: set[bytes]) -> None:
        super().__init__(raw)
        self._person_ids = person_ids
        self.mentioned_ids: set[bytes] = set()

    @override
    def write(self, line: Buffer, /) -> int:
        self.mentioned_ids |= self._person_ids.intersection(bytes(line).replace(b"\\", b"").split(b'"'))
        return super().write(line)


def _write_people(engine: ProcessEngine, path: Path, people: Sequence[str]) -> None:
    with path.open("w", encoding="utf-8-sig", newline="") as file, engine.reading() as read:
        file.writelines(csv_lines([("id", "name", "until")]))
        for start in range(0, len(people), _BATCH_SIZE):
            for person, names in sorted(name_histories(read.session, people[start : start + _BATCH_SIZE]).items()):
                file.writelines(
                    csv_lines((person, name, until) for until, name in (*names.earlier, (None, names.name)))
                )


def _create_private_file(path: Path) -> Path:
    path.touch(mode=0o600)
    path.chmod(0o600)
    return path
