"""The data that is embedded in a PDF for exchange between installations.

A province offers projects for the joint plan of its cluster, the cluster answers, and either can send an edition
(version) of its plan. docs/reference/exchange-format.md describes the format. Any change needs a new `VERSION`.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated, Any, Final, NamedTuple

import orjson

from saanphaen.workflows.plans.content.objects.codec import dump_bytes, to_plain
from saanphaen.workflows.plans.content.offers.events import POSITION_ACTIONS, ProposalAction, Requested, Scope
from saanphaen.workflows.plans.content.offers.statements import Statement, Yearly
from saanphaen.workflows.plans.content.offers.texts import MAX_TEXT_LENGTH
from saanphaen.workflows.plans.models import PackageKind
from saanphaen.workflows.plans.paper_records.exchange.errors import PackageTooLarge

FORMAT: Final = "saanphaen-exchange"
VERSION: Final = 3
STATEMENT_VERSION: Final = 3
"""The first version whose files state amounts."""
CUT_OFF_STEP: Final = "cluster_inputs"
MAX_TEXT: Final = 2 * MAX_TEXT_LENGTH  # The placeholders for personal data can lengthen a text.
MAX_MEGABYTES: Final = 10
MAX_LETTER_NUMBER_LENGTH: Final = 80
POSITIVE: Final = range(1, 2**31)
Positive = Annotated[int, POSITIVE]
Total = Annotated[int, range(2**63)]
_CODE_LENGTH: Final = 12


class RevisionKey(NamedTuple):
    """Identifies a revision. `reference` is empty if the cluster copied the project from an edition."""

    reference: str
    uid: str
    edition: int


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
    # Version 1 lacks the following outcomes.
    RETURNED = "returned"
    REFERRED = "referred"
    WITHDRAWN = "withdrawn"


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
    """One revision of an offered project."""

    # Identifies the offer, whereas `uid` identifies the project in the province's plan.
    reference: str
    uid: str
    edition: Positive
    note: str
    # The codes of the provinces that benefit.
    provinces: tuple[str, ...]
    content: str  # a content file, which the embedded JSON holds as an object

    @property
    def key(self) -> RevisionKey:
        """The revision that the entry concerns."""
        return RevisionKey(self.reference, self.uid, self.edition)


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
    into_name: str = ""  # or the funder of a referral
    satang: Total | None = None
    answered_on: dt.date | None = None
    due: dt.date | None = None

    @property
    def key(self) -> RevisionKey:
        """The revision that the entry concerns."""
        return RevisionKey(self.reference, self.uid, self.edition)


@dataclass(frozen=True, slots=True, kw_only=True)
class EventEntry:
    """A `ProposalEvent` of the file's sender. `offer` is the reference of its revision."""

    reference: str
    offer: str = ""
    uid: str
    edition: Positive
    act: ProposalAction
    at: str  # ISO 8601, with a time zone
    reason: str = ""
    due: dt.date | None = None
    target: str = ""
    target_name: str = ""
    scope: Scope = Scope.WHOLE
    basis: str = ""

    @property
    def key(self) -> RevisionKey:
        """The revision that the entry concerns."""
        return RevisionKey(self.offer, self.uid, self.edition)

    @property
    def time(self) -> dt.datetime:
        """The time on the sender's clock, which never orders events."""
        return dt.datetime.fromisoformat(self.at)


@dataclass(frozen=True, slots=True, kw_only=True)
class AmountEntry:
    """The money of one year. Year 0 holds the total of a project that has no yearly amounts."""

    year: int
    satang: Total


@dataclass(frozen=True, slots=True, kw_only=True)
class StatementEntry:
    """The sender's `Statement` about one shared project."""

    uid: str
    name: str
    requested: Requested
    own: tuple[AmountEntry, ...] = ()
    listed: tuple[AmountEntry, ...] = ()
    agreed: tuple[AmountEntry, ...] = ()
    basis: str = ""
    edition: Annotated[int, range(2**31)] = 0
    last_act: str = ""  # the reference of the sender's last position or answer

    @property
    def statement(self) -> Statement:
        """The statement in the form in which it is stored and compared."""
        own, listed, agreed = map(_by_year, (self.own, self.listed, self.agreed))
        return Statement(self.requested, own, listed, agreed, self.basis, self.edition)


def _by_year(amounts: tuple[AmountEntry, ...]) -> Yearly:
    return {amount.year: amount.satang for amount in amounts}


@dataclass(frozen=True, slots=True, kw_only=True)
class ReceiptEntry:
    """Names a file that the sender has imported from the recipient. A restored server reuses serial numbers."""

    kind: PackageKind
    serial: Positive
    at: str  # its time of issue in ISO 8601, with a time zone
    letter_number: str

    @property
    def time(self) -> dt.datetime:
        """The time of issue, on the recipient's clock."""
        return dt.datetime.fromisoformat(self.at)


@dataclass(frozen=True, slots=True, kw_only=True)
class DateEntry:
    """The date of one step in the cluster's calendar."""

    step: str
    due: dt.date


@dataclass(frozen=True, slots=True, kw_only=True)
class IssueEntry:
    """One of the cluster's development issues."""

    name: str
    guidelines: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class CallEntry:
    """A cluster's call for offers."""

    dates: tuple[DateEntry, ...]
    issues: tuple[IssueEntry, ...] = ()

    @property
    def cut_off(self) -> dt.date:
        """The last day on which offers are on time."""
        return next(entry.due for entry in self.dates if entry.step == CUT_OFF_STEP)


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

    version: int = VERSION
    kind: PackageKind
    cycle: str
    sender: str
    recipient: str  # A call names the cluster itself, which stands for all its provinces.
    title: str
    serial: Positive
    letter_number: str
    letter_date: dt.date
    issuer: Official
    offers: tuple[OfferEntry, ...] = ()
    answers: tuple[AnswerEntry, ...] = ()
    edition: EditionEntry | None = None
    call: CallEntry | None = None
    events: tuple[EventEntry, ...] = ()
    # Versions 1 and 2 lack the following fields.
    statement: tuple[StatementEntry, ...] = ()
    received: tuple[ReceiptEntry, ...] = ()  # the last file of each kind
    is_restored: bool = False  # the sender was restored from a backup, and has imported no file of the recipient since
    # What the cluster holds of the province's own revisions and positions, so that a restored province regains them.
    held_offers: tuple[OfferEntry, ...] = ()
    held_positions: tuple[EventEntry, ...] = ()

    @property
    def states_amounts(self) -> bool:
        """Whether the file's version has a statement and receipts."""
        return self.version >= STATEMENT_VERSION

    @property
    def order(self) -> tuple[dt.datetime, int]:
        """Sorts the files of one sender, whatever their kind."""
        return self.issuer.time, self.serial

    @property
    def withdrawals(self) -> dict[str, EventEntry]:
        """The withdrawals that are in force, by the project's uid."""
        positions = {event.uid: event for event in self.events if event.act in POSITION_ACTIONS}
        return {uid: event for uid, event in positions.items() if event.act is ProposalAction.WITHDRAW}

    @property
    def current_offers(self) -> tuple[OfferEntry, ...]:
        """The latest revision of each proposal that is not withdrawn."""
        withdrawn = self.withdrawals
        return tuple({offer.uid: offer for offer in self.offers if offer.uid not in withdrawn}.values())

    @property
    def current_answers(self) -> tuple[AnswerEntry, ...]:
        """The one current answer to each proposal."""
        return tuple({answer.uid: answer for answer in self.answers}.values())

    @property
    def edition_number(self) -> int:
        """The number of the package's edition, or 0 if it has none."""
        return self.edition.number if self.edition else 0


def write_package(package: ExchangePackage) -> bytes:
    """Return the JSON that a file embeds, or raise `PackageTooLarge`."""
    fields = to_plain(package)
    for entry in entries_with_content(fields):
        entry["content"] = orjson.Fragment(entry["content"])
    data = dump_bytes({"format": FORMAT, **fields})
    ensure_size(data)
    return data


def entries_with_content(fields: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the entries of a package's plain values that hold a content file."""
    entries = *fields.get("offers", ()), *fields.get("held_offers", ()), fields.get("edition") or {}
    return [entry for entry in entries if "content" in entry]


def file_code(data: bytes) -> str:
    """Return the code by which a person matches a file's first page with the preview of its data."""
    return hashlib.sha256(data).hexdigest()[:_CODE_LENGTH]


def ensure_size(data: bytes) -> None:
    """Raise `PackageTooLarge` for data beyond the limit."""
    if len(data) > MAX_MEGABYTES * 1_000_000:
        raise PackageTooLarge(megabytes=MAX_MEGABYTES)
