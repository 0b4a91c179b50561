"""Verifies an export of Saanphaen's audit log: `python verify.py DIR [OLD.pub=SHA256 ...] KEY.pub`.

An auditor copies this one file and installs the package `cryptography`. It imports nothing from Saanphaen, so that it
can be read in full and does not share the product's mistakes. The exit status is 0 if the export verifies.

Name the current public key last. Give each earlier key the SHA-256 of its last valid anchor. An earlier key without a
hash is trusted until its successor begins, which does not detect a series of anchors that was replaced as a whole.
"""

from __future__ import annotations

import base64
import hashlib
import json
import sys
from dataclasses import dataclass, field
from pathlib import Path

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from cryptography.hazmat.primitives.serialization import load_pem_public_key

EntryId = tuple[int, int]
"""The ID of a chain, and the number of an entry in it."""


@dataclass
class History:
    """The stored hashes of `history.txt`, and what is wrong with its chains."""

    hashes: dict[EntryId, str] = field(default_factory=dict)
    purged: dict[EntryId, str] = field(default_factory=dict)  # What remains of the hashes of purged entries.
    lengths: dict[int, int] = field(default_factory=dict)
    erased_count: int = 0
    problems: list[str] = field(default_factory=list)


def read_history(path: Path) -> History:
    """Recompute every hash. An entry may differ from its hash only if a later entry of its chain records an erasure."""
    history = History()
    mismatched: dict[EntryId, str] = {}
    attested: dict[EntryId, str] = {}
    head = bytes(32)
    previous_chain = None
    with path.open("rb") as lines:
        for line in lines:
            stored, _, content = line.rstrip(b"\n").partition(b" ")
            chain, number, _moment, _actor, _capacity, kind, _element, details = json.loads(content)
            if kind == "instance_removed" and chain not in history.lengths:
                _read_removal(history, stored.decode(), content)
                continue
            if chain != previous_chain:
                head = bytes(32)
                previous_chain = chain
            history.lengths[chain] = history.lengths.get(chain, 0) + 1
            if number != history.lengths[chain]:
                history.problems.append(f"chain {chain}: line {history.lengths[chain]} is missing")
            computed = hashlib.sha256(head + content).hexdigest()
            if computed != stored.decode():
                mismatched[chain, number] = computed
            elif kind == "values_erased":
                new_hashes = json.loads(details)["lines"].items()
                attested |= {(chain, int(erased)): new_hash for erased, new_hash in new_hashes if int(erased) < number}
            head = bytes.fromhex(stored.decode())
            history.hashes[chain, number] = stored.decode()
    for (chain, number), computed in mismatched.items():
        if attested.get((chain, number)) == computed:
            history.erased_count += 1
        else:
            history.problems.append(f"chain {chain}, line {number} was altered")
    return history


def _read_removal(history: History, stored: str, content: bytes) -> None:
    """Read the only entry of a purged chain. It has the last deleted hash, and the first 8 bytes of the others."""
    chain, number, *_, details = json.loads(content)
    head, fingerprints = (json.loads(details)[name] for name in ("head", "fingerprints"))
    hashes = [*(fingerprints[start : start + 16] for start in range(0, len(fingerprints), 16)), head, stored]
    if len(hashes) != number or hashlib.sha256(bytes.fromhex(head) + content).hexdigest() != stored:
        history.problems.append(f"chain {chain}, line {number} was altered")
    history.lengths[chain] = number
    history.hashes[chain, number] = stored
    history.purged.update({(chain, index): start for index, start in enumerate(hashes[:-1], 1)})


class Keys:
    """The public keys by file name, and how far each may sign. The anchors must be checked in their order."""

    def __init__(self, arguments: list[str]) -> None:
        self.last_valid: dict[str, str] = {}
        for argument in arguments:
            name, _, last_hash = argument.partition("=")
            self.last_valid[name] = last_hash
        self.public = {name: load_pem_public_key(Path(name).read_bytes()) for name in self.last_valid}
        self.current = list(self.public)[-1]
        self.last_signed: dict[str, int] = {}
        self.ended: set[str] = set()

    def check(self, content: bytes, signature: bytes, sequence: int) -> str | None:
        """Return what is wrong with the next anchor's signature, if anything."""
        signer = self._find_signer(content, signature)
        if signer is None:
            return f"not signed by {'this key' if len(self.public) == 1 else 'any of these keys'}"
        problem = f"signed by {signer} after its last valid anchor" if signer in self.ended else None
        if signer not in self.last_signed:
            succeeded = list(self.public) if signer == self.current else list(self.last_signed)
            self.ended.update(name for name in succeeded if name != self.current and not self.last_valid[name])
        if self.last_valid[signer] == hashlib.sha256(content).hexdigest():
            self.ended.add(signer)
        self.last_signed[signer] = sequence
        return problem

    def _find_signer(self, content: bytes, signature: bytes) -> str | None:
        for name, key in self.public.items():
            if isinstance(key, Ed25519PublicKey):
                try:
                    key.verify(base64.b64decode(signature), content)
                except (InvalidSignature, ValueError):
                    continue
                return name
        return None


def check_anchors(paths: list[Path], keys: Keys, history: History) -> tuple[list[str], dict[int, int]]:
    """Return what is wrong with the anchors, and how many entries of each chain they cover."""
    problems: list[str] = []
    covered: dict[int, int] = {}
    expected: tuple[int, str] | None = None
    for path in paths:
        content, signature = path.read_bytes().splitlines()
        anchor = json.loads(content)
        if problem := keys.check(content, signature, anchor["sequence"]):
            problems.append(f"{path.name}: {problem}")
        if expected is not None and (anchor["sequence"], anchor["previous"]) != expected:
            problems.append(f"{path.name}: does not follow the anchor before it")
        expected = (anchor["sequence"] + 1, hashlib.sha256(content).hexdigest())
        for chain, length, head in anchor["chains"]:
            covered[chain] = max(length, covered.get(chain, 0))
            was_purged = history.purged.get((chain, length)) in (head, head[:16])
            if history.hashes.get((chain, length)) != head and not was_purged:
                problems.append(f"chain {chain}: anchor {anchor['sequence']} holds another history")
    for name, last_hash in keys.last_valid.items():
        if last_hash and name not in keys.ended:
            problems.append(f"{name}: its last valid anchor is missing")
    return problems, covered


def main(arguments: list[str]) -> int:
    """Print the problems or a summary, and return the exit status."""
    if not arguments[1:]:
        sys.exit("usage: python verify.py DIR [OLD.pub=SHA256 ...] KEY.pub")
    folder = Path(arguments[0])
    keys = Keys(arguments[1:])
    history = read_history(folder / "history.txt")
    anchor_paths = sorted(folder.glob("anchor-*.txt"))
    anchor_problems, covered = check_anchors(anchor_paths, keys, history)
    problems = [*history.problems, *anchor_problems]
    uncovered_count = sum(number > covered.get(chain, 0) for chain, number in history.hashes)

    report = list(problems) or [f"{len(history.lengths)} chains hold, {len(anchor_paths)} anchors hold"]
    report.append(f"{history.erased_count} lines were erased; {uncovered_count} lines are newer than any anchor")
    if len(keys.public) > 1:
        report.extend(f"{name} signed anchors up to number {number}" for name, number in keys.last_signed.items())
    sys.stdout.writelines(f"{line}\n" for line in report)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
