"""Decides which keys the Audit page and `saanphaen audit verify` trust, and up to which anchor.

The current key is trusted for every anchor. An earlier key may have been stolen, so it is trusted only up to its last
valid anchor. That anchor holds the hash of the one before it, so the verification detects any earlier forgery too.

An honest history looks like a theft if two keys signed in turn before the signing record began, if the record began
before the new key's first anchor, or if it lacks the old key's last anchor. The operator then states that anchor.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from saanphaen.engine import AnchorFinding, AnchorSeries, EngineError, PublicKey, SignedAnchor, SigningKey
from saanphaen.web.administration.audit.anchors.signing_record import (
    AnchorSummary,
    SigningRecord,
    continued_by,
    in_succession,
    summaries,
)
from saanphaen.web.core.config.settings import Settings


@dataclass(frozen=True, slots=True)
class TrustedKeys:
    """Public keys, and the limits of those that no longer sign."""

    keys: Sequence[PublicKey]
    # by key ID; an earlier key without an entry has no valid anchor
    last_valid: Mapping[str, AnchorSummary]
    current_id: str | None
    # the IDs of the keys whose limit the signing record confirms, without having copied it from the database
    recorded_ids: frozenset[str] = frozenset()
    # the IDs of the keys that did not sign the anchor that the operator stated as their last valid one
    unmatched_ids: frozenset[str] = frozenset()

    def series(self) -> AnchorSeries:
        """Return an empty series that accepts only the anchors for which these keys are trusted."""
        limits = {key.id: 0 for key in self.keys if key.id != self.current_id or key.id in self.unmatched_ids}
        limits |= {key_id: anchor.sequence for key_id, anchor in self.last_valid.items()}
        series = AnchorSeries(self.keys, last_valid=limits)
        series.findings.extend(
            AnchorFinding(0, f"Expected the last valid anchor of the key {key_id}, but none has the given SHA-256.")
            for key_id in sorted(self.unmatched_ids)
        )
        return series


def trusted_keys(
    settings: Settings, anchors: Iterable[SignedAnchor], *, named: Sequence[tuple[PublicKey, str]] = ()
) -> TrustedKeys:
    """Return the keys with which to verify these anchors, which are read only if a key needs a limit.

    `named` keys replace the configured ones. Each comes with the SHA-256 of its last valid anchor, or with "".

    An earlier key's last valid anchor is the one that the operator states, else the last one that the signing record
    lists, else the last one before its successor began. A thief can forge that order, so it counts only for a named
    key, or on a machine without a record if the current key continues the series.

    Raises:
        OSError: The signing record cannot be read.
    """
    keys = [key for key, _last_hash in named] or public_keys(settings)
    stated = {key.id: {last_hash} for key, last_hash in named if last_hash}
    current = _current_key(settings)
    current_id = current.id if current else None
    keys_by_id = {key.id: key for key in keys}
    limited_ids = (keys_by_id.keys() - {current_id}) | stated.keys()
    if not limited_ids:
        return TrustedKeys(keys, {}, current_id)
    series = sorted(dict.fromkeys(summaries(anchors, keys_by_id)), key=lambda anchor: anchor.sequence)
    record = SigningRecord(settings.data_dir)
    listed = record.read() | stated
    if named:
        ordered = [anchor for anchor in series if anchor.key in keys_by_id]
    else:
        ordered = [] if listed else continued_by(current_id, series)
    valid = [anchor for anchor in in_succession(ordered, current_id) if anchor.key not in listed]
    valid += [anchor for anchor in series if anchor.hash in listed.get(anchor.key, ())]
    last_valid = {anchor.key: anchor for anchor in valid if anchor.key in limited_ids}
    confirmed = record.read(with_adopted=False)
    return TrustedKeys(
        keys,
        last_valid,
        current_id,
        recorded_ids=frozenset(key for key, anchor in last_valid.items() if anchor.hash in confirmed.get(key, ())),
        unmatched_ids=frozenset(stated.keys() - last_valid.keys()),
    )


def public_keys(settings: Settings) -> list[PublicKey]:
    """Return the current key and the public keys in its folder, or none if no key is configured."""
    if settings.audit_key is None:
        return []
    current = _current_key(settings)
    keys = {current.id: current} if current else {}
    for path in sorted(settings.audit_key.parent.glob("*.pub")):
        with suppress(EngineError, OSError):  # Not an audit key. An anchor whose key is missing is a finding.
            key = PublicKey.read(path)
            keys[key.id] = key
    return list(keys.values())


def _current_key(settings: Settings) -> PublicKey | None:
    """Read the private key only if its `.pub` file is unusable, because the web server need not have access to it."""
    path = settings.audit_key
    if path is None:
        return None
    with suppress(EngineError, OSError):
        return PublicKey.read(path.with_name(f"{path.name}.pub"))
    with suppress(EngineError, OSError):
        return SigningKey.read(path).public
    return None
