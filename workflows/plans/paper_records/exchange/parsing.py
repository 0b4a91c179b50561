"""Parses the data embedded in a PDF from another installation, as untrusted input.

A valid digital signature proves who wrote the data, but not that it is well formed. Plan content in it consists of a
frame (the plan, its unit and its years) and a tree of objects, each with its fields in `body`.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any, Final

import orjson

from saanphaen.engine import Cache
from saanphaen.workflows.core.letter_numbers import is_blank_letter_number
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
from saanphaen.workflows.plans.content.errors import ChapterTooLarge, ContentRefused
from saanphaen.workflows.plans.content.objects.codec import dumps, from_plain, validated_body
from saanphaen.workflows.plans.content.objects.kinds import Body, Indicator, Project, Section
from saanphaen.workflows.plans.content.objects.rows import MAX_OBJECTS, SCHEMA, file_of_items, item_from_entry
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import AMOUNTS, YEARS
from saanphaen.workflows.plans.content.offers.events import (
    ACTIONS_OF,
    POSITION_ACTIONS,
    RETIRED_DISAGREEMENTS,
    Disagreement,
    ProposalAction,
    Requested,
    Scope,
    Side,
)
from saanphaen.workflows.plans.content.offers.sending import MAX_OFFERS
from saanphaen.workflows.plans.content.offers.statements import NO_YEAR
from saanphaen.workflows.plans.models import PackageKind
from saanphaen.workflows.plans.paper_records.exchange.errors import PackageMalformed, PackageTooNew
from saanphaen.workflows.plans.paper_records.exchange.package import (
    CUT_OFF_STEP,
    FORMAT,
    MAX_LETTER_NUMBER_LENGTH,
    MAX_TEXT,
    VERSION,
    CallEntry,
    EditionEntry,
    EventEntry,
    ExchangePackage,
    OfferEntry,
    Official,
    StatementEntry,
    ensure_size,
    entries_with_content,
)
from saanphaen.workflows.plans.paper_records.exchange.reduction import without_local_fields
from saanphaen.workflows.plans.paper_records.exchange.version_1 import fits_version_1
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES

_IDENTIFIER: Final = re.compile(r"[A-Za-z0-9_-]{1,64}")
_SHA256: Final = re.compile(r"[0-9a-f]{64}")
_MAX_PLAN_YEARS: Final = 20
_MAX_EVENTS: Final = 40 * MAX_OFFERS
_ACTIONS_BY_KIND: Final[dict[PackageKind, frozenset[ProposalAction]]] = {
    PackageKind.OFFERS: ACTIONS_OF[Side.SENDER],
    PackageKind.ANSWERS: ACTIONS_OF[Side.RECEIVER],
    PackageKind.EDITION: frozenset({ProposalAction.REPORT}),
    PackageKind.CALL: frozenset(),
}
_TARGETS_BY_ACTION: Final[dict[ProposalAction, frozenset[str]]] = {
    ProposalAction.REPORT: frozenset(Requested),
    ProposalAction.ACKNOWLEDGE: frozenset({*Disagreement, *RETIRED_DISAGREEMENTS}),
}
_packages: Final = Cache[bytes, ExchangePackage](2)


def read_package(data: bytes) -> ExchangePackage:
    """Return a valid package, whose content is in the form in which this installation stores it.

    Raises:
        PackageTooLarge: The data exceeds the limit.
        PackageTooNew: The data uses a later version of the exchange format or the content format.
        PackageMalformed: The data violates the format.
    """
    ensure_size(data)
    return _packages.get_or_load(hashlib.sha256(data).digest(), lambda: _validated(decode_package(data)))


def decode_package(data: bytes) -> ExchangePackage:
    """Decode a package, checking only its format and types. Use `read_package` for data from other installations."""
    with _report_as_malformed("JSON"):
        fields = orjson.loads(data)
        _require(isinstance(fields, dict) and fields.pop("format", None) == FORMAT, "format")
        _ensure_known_version(fields.get("version"), VERSION)
        for entry in entries_with_content(fields):
            entry["content"] = dumps(entry["content"])
        return from_plain(ExchangePackage, fields)


def _validated(package: ExchangePackage) -> ExchangePackage:
    units = {*provinces(), *clusters()}
    _require(package.sender in units, "sender")
    _require(package.recipient in {*units, NATION}, "recipient")
    _require(_IDENTIFIER.fullmatch(package.cycle), "cycle")
    _require(0 < len(package.title) <= MAX_TEXT, "title")
    _require(len(package.letter_number) <= MAX_LETTER_NUMBER_LENGTH, "letter_number")
    _require(not is_blank_letter_number(package.letter_number), "letter_number")
    _require(package.letter_date.year in YEARS, "letter_date")
    _check_official(package.issuer, "issuer")
    _require(package.kind is PackageKind.OFFERS or not package.offers, "offers")
    _require(bool(package.answers) == (package.kind is PackageKind.ANSWERS), "answers")
    _require(bool(package.edition) == (package.kind is PackageKind.EDITION), "edition")
    _require(bool(package.call) == (package.kind is PackageKind.CALL), "call")
    _require(len(package.offers) <= MAX_OFFERS, "offers")
    _require(len({offer.reference for offer in package.offers}) == len(package.offers), "offers.reference")
    _require(len(package.answers) <= MAX_OBJECTS, "answers")
    for answer in package.answers:
        _require(len(answer.reason) <= MAX_TEXT, "answers.reason")
        _require(not answer.into_uid or _IDENTIFIER.fullmatch(answer.into_uid), "answers.into_uid")
        _require(all(day.year in YEARS for day in (answer.answered_on, answer.due) if day), "answers.due")
    if package.version == 1:
        _require(package.offers == package.current_offers, "offers")
        _require(fits_version_1(package), "version")
    else:
        _check_events(package)
    _check_statement(package)
    _check_held_record(package)
    if package.call:
        _check_call(package.call)
    offers = tuple(_validated_offer(package.cycle, package.sender, offer) for offer in package.offers)
    held_offers = tuple(_validated_offer(package.cycle, package.recipient, offer) for offer in package.held_offers)
    edition = _validated_edition(package, package.edition) if package.edition else None
    return replace(package, offers=offers, held_offers=held_offers, edition=edition)


def _check_events(package: ExchangePackage) -> None:
    events = package.events
    _require(len({event.reference for event in events}) == len(events) <= _MAX_EVENTS, "events")
    _require(not (events and package.edition) or package.sender in provinces(), "events")
    for event in events:
        _require(event.act in _ACTIONS_BY_KIND[package.kind], "events.act")
        _check_event(event)
    proposed = {event.key for event in events if event.act in {ProposalAction.PROPOSE, ProposalAction.REVISE}}
    offered = {offer.key for offer in package.offers}
    # A revision that a restored province has regained can lack its event.
    _require(proposed <= offered if package.states_amounts else proposed == offered, "events.offer")


def _check_statement(package: ExchangePackage) -> None:
    entries = package.statement
    additions = entries, package.received, package.is_restored, package.held_offers, package.held_positions
    _require(package.states_amounts or not any(additions), "version")
    _require(not (package.call and any(additions)), "statement")
    uids = {entry.uid for entry in entries}
    _require(len(uids) == len(entries) <= MAX_OBJECTS, "statement")
    listed_uids = {offer.uid for offer in package.offers} | {answer.uid for answer in package.answers}
    _require(not package.states_amounts or listed_uids <= uids, "statement")
    for entry in entries:
        _check_statement_entry(entry)
        _require(package.sender in provinces() or not (entry.listed or entry.agreed), "statement.listed")
    _require(len({receipt.kind for receipt in package.received}) == len(package.received), "received")
    for receipt in package.received:
        _require(len(receipt.letter_number) <= MAX_LETTER_NUMBER_LENGTH, "received.letter_number")
        with _report_as_malformed("received.at"):
            _require(receipt.time.tzinfo and receipt.time.year in YEARS, "received.at")


def _check_statement_entry(entry: StatementEntry) -> None:
    identifiers = entry.uid, *filter(None, (entry.basis, entry.last_act))
    _require(all(map(_IDENTIFIER.fullmatch, identifiers)) and len(entry.name) <= MAX_TEXT, "statement.uid")
    _require(not entry.own or entry.requested is Requested.OWN, "statement.requested")
    _require(not entry.listed or entry.requested is not Requested.ABSENT, "statement.requested")
    for amounts in (entry.own, entry.listed, entry.agreed):
        years = {amount.year for amount in amounts}
        _require(len(years) == len(amounts) and all(year in YEARS for year in years - {NO_YEAR}), "statement.year")
        _require(years == {NO_YEAR} or NO_YEAR not in years, "statement.year")
        _require(all(amount.satang and amount.satang in AMOUNTS for amount in amounts), "statement.satang")


def _check_held_record(package: ExchangePackage) -> None:
    offers = package.held_offers
    positions = package.held_positions
    _require(package.kind is PackageKind.ANSWERS or not offers, "held_offers")
    _require(len({offer.reference for offer in offers}) == len(offers) <= MAX_OFFERS, "held_offers")
    _require(len({event.reference for event in positions}) == len(positions) <= _MAX_EVENTS, "held_positions")
    for event in positions:
        _require(event.act in POSITION_ACTIONS, "held_positions.act")
        _check_event(event)
    revisions = {offer.key for offer in offers} | {answer.key for answer in package.answers}
    _require(all(event.key in revisions for event in positions if event.offer), "held_positions.offer")


def _check_event(event: EventEntry) -> None:
    identifiers = event.reference, event.uid, *filter(None, (event.offer, event.target, event.basis))
    _require(all(map(_IDENTIFIER.fullmatch, identifiers)), "events.reference")
    _require(event.act not in _TARGETS_BY_ACTION or event.target in _TARGETS_BY_ACTION[event.act], "events.target")
    _require(len(event.reason) <= MAX_TEXT, "events.reason")
    _require(event.scope is not Scope.PAPER, "events.scope")
    _require(event.due.year in YEARS if event.due else event.act is not ProposalAction.RETURN, "events.due")
    with _report_as_malformed("events.at"):
        _require(event.time.tzinfo and event.time.year in YEARS, "events.at")


def _check_call(call: CallEntry) -> None:
    steps = {entry.step for entry in call.dates}
    _require(len(steps) == len(call.dates) and CUT_OFF_STEP in steps and steps <= CALENDAR_NAMES.keys(), "call.dates")
    _require(all(entry.due.year in YEARS for entry in call.dates), "call.dates")
    _require(sum(1 + len(issue.guidelines) for issue in call.issues) <= MAX_OBJECTS, "call.issues")


def _check_official(official: Official, part: str) -> None:
    with _report_as_malformed(part):
        _require(official.time.tzinfo and official.time.year in YEARS, part)
    _require(len(official.name + official.capacity) <= MAX_TEXT, part)


def _validated_offer(cycle: str, province: str, offer: OfferEntry) -> OfferEntry:
    _require(_IDENTIFIER.fullmatch(offer.reference), "offers.reference")
    _require(0 < len(offer.note.strip()) <= MAX_TEXT, "offers.note")
    _require(set(offer.provinces) <= provinces().keys(), "offers.provinces")
    content = _parse_content(cycle, province, offer.content)
    _require([item.uid for item in content.parts(None, Body)] == [offer.uid], "offers.uid")
    project = content.items[offer.uid].body
    _require(isinstance(project, Project) and project.name.strip() and not project.request, "offers.content")
    return replace(offer, content=_as_file(content))


def _validated_edition(package: ExchangePackage, edition: EditionEntry) -> EditionEntry:
    _require(_SHA256.fullmatch(edition.hash) and _SHA256.fullmatch(edition.source_sha256), "edition.hash")
    if edition.signer:
        _check_official(edition.signer, "edition.signer")
    return replace(edition, content=_as_file(_parse_content(package.cycle, package.sender, edition.content)))


def _parse_content(cycle: str, unit: str, file: str) -> Content:
    with _report_as_malformed("content"):
        fields = orjson.loads(file)
        _ensure_known_version(fields["schema"], SCHEMA)
        frame = from_plain(PlanFrame, fields["frame"])
        _require((frame.plan, frame.unit) == (plan_key(cycle, unit), unit), "frame")
        _require(frame.first_year in YEARS and 0 < len(frame.years) <= _MAX_PLAN_YEARS, "frame")
        _require(len(fields["objects"]) <= MAX_OBJECTS, "objects")
        items: dict[str, Item[Body]] = {}
        for item in map(item_from_entry, fields["objects"]):
            _require(_IDENTIFIER.fullmatch(item.uid) and item.uid not in items, "objects.uid")
            parent_kind = None if item.parent is None else items[item.parent].body.kind
            # `below` lists the kinds of parent that an object may have.
            _require(parent_kind in item.body.below, "objects.parent")
            items[item.uid] = Item(uid=item.uid, parent=item.parent, body=_validated_body(item.body))
        return Content(frame, items.values())


def _validated_body(body: Body) -> Body:
    body = without_local_fields(body)
    if isinstance(body, Project):
        _require(set(body.provinces) <= provinces().keys(), "objects.provinces")
    if isinstance(body, Indicator) and body.baseline:
        body = replace(body, baseline=replace(body.baseline, citation=None))  # It cites the sender's catalogue.
    valid = validated_body(body)
    # Validation would strip a chapter's computed charts and tables.
    return body if isinstance(body, Section) else valid


def _as_file(content: Content) -> str:
    return file_of_items(content.frame, content.subtree(None)).decode()


def _ensure_known_version(version: Any, newest: int) -> None:
    _require(type(version) is int and version > 0, "version")
    if version > newest:
        raise PackageTooNew


def _require(condition: object, part: str) -> None:
    if not condition:
        raise PackageMalformed(part=part)


@contextmanager
def _report_as_malformed(part: str) -> Iterator[None]:
    """Convert parsing and validation errors in the block to `PackageMalformed`."""
    try:
        yield
    except (ContentRefused, ChapterTooLarge) as error:
        raise PackageMalformed(part=str(error.facts.get("field") or part)[:100]) from error
    except (KeyError, TypeError, ValueError) as error:
        raise PackageMalformed(part=part) from error
