"""The data that is embedded in a PDF for exchange between installations.

A province offers projects for the joint plan of its cluster, the cluster answers, and either can send an edition
(version) of its plan. docs/reference/exchange-format.md describes the format. Any change needs a new `VERSION`.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated, Final

import orjson

from workflows.plans.content.objects.codec import dump_bytes, to_plain
from workflows.plans.models import PackageKind
from workflows.plans.paper_records.exchange.errors import PackageTooLarge

FORMAT: Final = "saanphaen-exchange"
VERSION: Final = 1
MAX_MEGABYTES: Final = 10
MAX_LETTER_NUMBER_LENGTH: Final = 80
POSITIVE: Final = range(1, 2**31)
Positive = Annotated[int, POSITIVE]


class AnswerOutcome(StrEnum):
    """The outcome of an offer in the cluster."""

    OPEN = "open"
    TAKEN = "taken"
    MERGED = "merged"
    DECLINED = "declined"
    # Deferred to the cluster's next edition.
    KEPT = "kept"
    # Accepted, but later removed from the cluster's plan.
    GONE = "gone"


@dataclass(frozen=True, slots=True, kw_only=True)
class Official:
    """The person who issued a file or signed an edition."""

    name: str
    # The person's official position.
    capacity: str
    at: str  # ISO 8601, with a time zone

    @property
    def time(self) -> dt.datetime:
        """The time of issuing or signing."""
        return dt.datetime.fromisoformat(self.at)


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferEntry:
    """One offered project."""

    # Identifies the offer, whereas `uid` identifies the project in the province's plan.
    reference: str
    uid: str
    edition: Positive
    note: str
    # The codes of the provinces that benefit.
    provinces: tuple[str, ...]
    content: str  # a content file, which the embedded JSON holds as an object


@dataclass(frozen=True, slots=True, kw_only=True)
class AnswerEntry:
    """The cluster's answer to one offer. `reference` is empty if the cluster copied the project from an edition."""

    reference: str = ""
    uid: str
    edition: Positive
    name: str
    outcome: AnswerOutcome
    reason: str = ""
    # The cluster's project that took in the offer.
    into_uid: str = ""
    into_name: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class EditionEntry:
    """A whole edition. Both hashes refer to the sender's originals, because `content` omits private data."""

    number: Positive
    hash: str
    source_sha256: str
    signer: Official | None = None
    content: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ExchangePackage:
    """All the data in one exchange file."""

    kind: PackageKind
    cycle: str
    sender: str
    recipient: str
    title: str
    serial: Positive
    letter_number: str
    letter_date: dt.date
    issuer: Official
    offers: tuple[OfferEntry, ...] = ()
    answers: tuple[AnswerEntry, ...] = ()
    edition: EditionEntry | None = None

    @property
    def edition_number(self) -> int:
        """The number of the package's edition, or 0 for offers and answers."""
        return self.edition.number if self.edition else 0


def write_package(package: ExchangePackage) -> bytes:
    """Return the JSON that a file embeds, or raise `PackageTooLarge`."""
    fields = to_plain(package)
    for entry in (*fields.get("offers", ()), fields.get("edition", {})):
        if "content" in entry:
            entry["content"] = orjson.Fragment(entry["content"])
    data = dump_bytes({"format": FORMAT, "version": VERSION, **fields})
    ensure_size(data)
    return data


def ensure_size(data: bytes) -> None:
    """Raise `PackageTooLarge` for data beyond the limit."""
    if len(data) > MAX_MEGABYTES * 1_000_000:
        raise PackageTooLarge(megabytes=MAX_MEGABYTES)
