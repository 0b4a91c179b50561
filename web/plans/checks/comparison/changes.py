"""What became of objects from one edition to another, in words: beside a pinned remark, and as a list of changes."""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Final, NamedTuple

from flask import g, url_for
from flask_babel import gettext as _
from flask_login import current_user

from engine import Cache
from web.core.composition import Reading, reading_at_hand
from web.core.text.plan_content import ACT_WORDS, KINDS
from web.plans.attachments.read_permissions import ensure_readable
from web.plans.checks.blueprint import blueprint
from web.plans.checks.comparison.redlines import Redline, redlines
from web.plans.checks.comparison.summaries import sentences
from web.plans.editions.object_descriptions import name_of, told
from web.plans.editions.page import address_in
from web.plans.plan_page.page import may_draft
from web.plans.working_copy import content_address, place_of
from workflows.core.database.read_cache import shared_row
from workflows.plans.access.edition_access import Reader, reader_of
from workflows.plans.content.diff.comparison import Change, asked_for, done_to, has_other_years
from workflows.plans.content.diff.file_comparison import Compared, side_by_side
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.objects.rows import from_file
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.projects.budget_totals import unread_amounts
from workflows.plans.content.storage.sealing import bytes_of, file_of
from workflows.plans.content.storage.working_copy import Act
from workflows.plans.editions.edition_status import unanswered_returns
from workflows.plans.editions.lifecycle import find_edition, get_document, last_edition
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Decision, Document, Edition
from workflows.plans.queries.remarks import ObservationView, observations
from workflows.plans.rules.plan_types import kind_of
from workflows.plans.states import FINAL_STATES
from workflows.plans.tracking.carried_remarks import PROMISED_IN

MOST: Final = 6
"""Lines of a list that has to fit one sheet."""
_AT_HAND: Final = 4  # contents of one request: an agenda goes from plan to plan
_comparisons: Final = Cache[tuple[bytes, bytes], Compared](_AT_HAND)  # by the hashes of the two files

blueprint.add_app_template_global(ACT_WORDS.get, "act_words")


class Written(NamedTuple):
    """The file of an edition's content, found intact."""

    document: Document
    file_id: int
    file: bytes


@dataclass(frozen=True, slots=True)
class Opened:
    """The content of an edition that the signed-in person reads."""

    content: Content
    file_id: int
    is_theirs: bool = False  # to write

    def address(self, uid: str) -> str:
        """Return where an object is read, or written by them; nothing of one that is not there."""
        if uid not in self.content.items:
            return ""
        return content_address(self.content, uid) if self.is_theirs else address_in(self.content, self.file_id, uid)


@dataclass(frozen=True, slots=True)
class Became:
    """One object before and after."""

    uid: str
    kind: str
    name: str
    address: str
    act: Act | None = None  # None: nothing was done to it
    old_name: str = ""  # where it had another
    before: int | None = None  # satang
    after: int | None = None
    fields: Sequence[str] = ()  # the headings under which it says something else
    is_compared: bool = True  # the earlier content may not be for this reader
    unread: tuple[int, int] = (0, 0)  # amounts that `before` and `after` leave out
    moved: tuple[str, str] | None = None  # below what it stood, and stands; both empty where only its order is another
    other_years: bool = False  # its money is spread otherwise over the years


@dataclass(frozen=True, slots=True)
class Differences:
    """The changes of a content in sentences, and some of them one by one."""

    sentences: Sequence[str]
    first: Sequence[Became]
    count: int  # of all
    before: int  # satang of the whole plan
    after: int
    remarked: Collection[str]  # the objects to which, or to a part of which, a body has pinned something
    unread: tuple[int, int]  # amounts that `before` and `after` leave out


def became(old: Content, new: Opened, uid: str, act: Act | None, *, is_moved: bool = False) -> Became:
    """Return what has become of an object that one of two contents has."""
    was, now = old.items.get(uid), new.content.items.get(uid)
    item = now or old.items[uid]
    return Became(
        uid, str(KINDS[item.body.kind]), name_of(item), new.address(uid), act,
        old_name=name_of(was) if was and name_of(was) != name_of(item) else "",
        before=asked_for(old, uid), after=asked_for(new.content, uid),
        fields=_fields(old, new.content, uid) if act is Act.CHANGED else (),
        unread=(unread_amounts(old, uid) if was else 0, unread_amounts(new.content, uid) if now else 0),
        moved=_way(old, new.content, uid) if is_moved or act is Act.MOVED else None,
        other_years=act is Act.CHANGED and has_other_years(old, new.content, uid),
    )  # fmt: skip


def differences(
    read: Reading, document: Document, compared: Compared, file_id: int, shown: Sequence[Change] | None = None
) -> Differences:
    """Return in what the edition of a file differs from an earlier content; unless told, what moves most money."""
    old, new = compared.old, Opened(compared.new, file_id)
    listed = compared.changes[:MOST] if shown is None else shown
    first = [became(old, new, one.item.uid, one.act, is_moved=one.is_moved) for one in listed]
    reads_remarks = first and _reads_remarks(document)
    remarks = observations(read.session, document.unit, kind=kind_of(read.session, document)) if reads_remarks else ()
    pinned = {remark.about for remark in remarks}
    remarked = {one.uid for one in first if one.uid in old.items and pinned & {it.uid for it in old.within(one.uid)}}
    unread = unread_amounts(old), unread_amounts(new.content)
    told = sentences(compared)
    return Differences(told, first, len(compared.changes), compared.before, compared.after, remarked, unread)


def compared_once(old: bytes, new: bytes) -> Compared:
    """Compare two files. The result depends only on their bytes, so recent ones are kept."""
    hashes = hashlib.sha256(old).digest(), hashlib.sha256(new).digest()
    return _comparisons.get_or_load(hashes, lambda: side_by_side(old, new))


def readable_bytes(read: Reading, edition: Edition | None) -> Written | None:
    """Return the content of an edition; None where it has none, it is not for the person, or its seal is broken."""
    if edition is None or (file := file_of(read.session, edition)) is None:
        return None
    try:
        document = shared_row(read.session, Document, edition.document_id)
        ensure_readable(read, document, file)
        return Written(document, file.id, bytes_of(read.session, file))
    except (PlanNotFound, SealBroken):
        return None


@blueprint.app_template_global()
def differences_between(plan_key: str, before: int, number: int) -> Differences | None:
    """Return the differences of two editions; None unless the person reads the content of both."""
    with reading_at_hand() as read:
        document = get_document(read.session, plan_key)
        old, new = (readable_bytes(read, find_edition(read.session, document, one)) for one in (before, number))
        return differences(read, document, compared_once(old.file, new.file), new.file_id) if old and new else None


@blueprint.app_template_global()
def became_of(remark: ObservationView, plan_key: str, number: int | None = None) -> Became | None:
    """Return what an edition, else the newest, has made of the object of a pinned remark."""
    (old, new), uid = _sides_of(remark, plan_key, number), remark.about or ""
    if new is None:
        return None
    if old is not None and uid in old.content.items:
        return became(old.content, new, uid, done_to(old.content, new.content, uid))
    if (item := new.content.items.get(uid)) is None:
        return None
    return Became(uid, str(KINDS[item.body.kind]), name_of(item), new.address(uid), is_compared=False)


@blueprint.app_template_global()
def proof_of(remark: ObservationView) -> list[Redline]:
    """Return the redline of the object of a closed remark, from the edition remarked on to that which has answered."""
    if remark.about is None or None in (remark.raised_on, remark.closed_in) or remark.closed_document_id is None:
        return []
    old, new = _opened(remark.document_id, remark.raised_on), _opened(remark.closed_document_id, remark.closed_in)
    return redlines(old.content, new.content, remark.about, below=True) if old and new else []


@blueprint.app_template_global()
def is_untouched(remark: ObservationView, plan_key: str, number: int | None = None) -> bool:
    """Tell whether the object of a pinned remark is as it was."""
    old, new = _sides_of(remark, plan_key, number)
    uid = remark.about or ""
    return (
        old is not None and new is not None and uid in old.content.items and not done_to(old.content, new.content, uid)
    )


@blueprint.app_template_global()
def remarks_until(document: Document, number: int) -> dict[str, list[ObservationView]]:
    """Return by object what was pinned to a plan up to an edition, and what earlier plans have left to it."""
    found: dict[str, list[ObservationView]] = defaultdict(list)
    if not _reads_remarks(document):
        return found
    with reading_at_hand() as read:
        for one in observations(read.session, document.unit, kind=kind_of(read.session, document)):
            is_left = one.document_id < document.id and one.closed_document_id in {None, document.id}
            if one.about and (is_left or (one.document_id == document.id and (one.raised_on or 0) <= number)):
                found[one.about].append(one)
    return found


def left_untouched(document: Document, number: int) -> list[ObservationView]:
    """Return what was pinned before an edition to objects that it has left as they were."""
    pinned = (one for some in remarks_until(document, number).values() for one in some)
    before = (one for one in pinned if (one.document_id, one.raised_on) != (document.id, number))
    due = (one for one in before if (one.document_id, one.body) != (document.id, PROMISED_IN))  # due next year
    return [one for one in due if is_untouched(one, document.plan_key, number)]


def returns_before(read: Reading, document: Document, number: int) -> list[Decision]:
    """Return the returns that an edition answers, for those who read the remarks on its plan."""
    return unanswered_returns(read.session, document, number) if number > 1 and _reads_remarks(document) else []


def summary_address(plan_key: str, file_id: int) -> str:
    """Return where an edition stands on one page."""
    return url_for("findings.summary", **place_of(plan_key), file_id=file_id)


def _reads_remarks(document: Document) -> bool:
    return reader_of(current_user.actor.capacity, document) is not Reader.PARTNER


def _sides_of(remark: ObservationView, plan_key: str, number: int | None) -> tuple[Opened | None, Opened | None]:
    """Return the edition to which a remark was pinned, and the one with which it is compared."""
    if remark.about is None or remark.raised_on is None:
        return None, None
    with reading_at_hand() as read:
        new = _opened(get_document(read.session, plan_key).id, number)
    return _opened(remark.document_id, remark.raised_on), new


def _opened(document_id: int, number: int | None) -> Opened | None:
    opens: Callable[[int, int | None], Opened | None] = g.setdefault("opens_contents", lru_cache(_AT_HAND)(_open))
    return opens(document_id, number)


def _open(document_id: int, number: int | None) -> Opened | None:
    with reading_at_hand() as read:
        session = read.session
        document = session.get_one(Document, document_id)
        edition = last_edition(session, document) if number is None else find_edition(session, document, number)
        if (found := readable_bytes(read, edition)) is None:
            return None
        writes = number is None and may_draft(current_user, document) and document.state not in FINAL_STATES
        return Opened(from_file(found.file), found.file_id, is_theirs=writes)


def _way(old: Content, new: Content, uid: str) -> tuple[str, str]:
    was, now = (one.above(one.items[uid]) for one in (old, new))
    if (was and was.uid) == (now and now.uid):
        return "", ""
    before, after = (name_of(one) if one else str(_("at the top level of the plan")) for one in (was, now))
    return before, after


def _fields(old: Content, new: Content, uid: str) -> list[str]:
    was, now = _said(old, new, uid), _said(new, old, uid)
    return [title for title in {**now, **was} if was.get(title) != now.get(title)]


def _said(content: Content, other: Content, uid: str) -> dict[str, list[object]]:
    """Return by heading what an object and its parts say, if otherwise in the other; its own name is told apart."""
    said: dict[str, list[object]] = defaultdict(list)
    said[_("Location in the plan")].append(content.items[uid].parent)
    for item in content.within(uid):
        if item.uid != uid:
            said[str(KINDS[item.body.kind])].append(name_of(item))
        twin = other.items.get(item.uid)
        if twin is None or twin == item or replace(twin.body, name=item.body.name) == item.body:
            continue  # a part that came or went is told by its kind
        one = told(content, item, with_parts=False)
        if one.blocks:
            said[_("Chapter text")].append(one.blocks)
        for title, value in (*one.facts, *one.figures):
            said[str(title)].append(value)
    return said
