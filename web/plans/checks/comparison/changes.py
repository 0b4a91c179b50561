"""Describes how content objects changed between editions, for pinned remarks and lists of changes.

An edition is a version of a plan, whose content objects are its chapters, projects and so on. A reviewer can pin a
remark to one object: `about` is that object's uid, `raised_on` the remark's edition, and `closed_in` the edition that
answered it. A redline is a word-by-word comparison. Amounts are in satang, the hundredth of a baht.
"""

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

from saanphaen.engine import Cache
from saanphaen.web.core.composition import Reading, current_or_new_reading
from saanphaen.web.core.text.plan_content import CHANGE_LABELS, KINDS
from saanphaen.web.plans.attachments.read_permissions import ensure_readable
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.comparison.redlines import Redline, redlines
from saanphaen.web.plans.checks.comparison.summaries import summarize_changes
from saanphaen.web.plans.editions.object_descriptions import describe_object, name_of
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.web.plans.working_copy import content_edit_url, plan_url_arguments
from saanphaen.workflows.core.database.read_cache import shared_row
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.content.diff.comparison import (
    ObjectChange,
    find_action_on,
    has_changed_yearly_amounts,
    requested_satang,
)
from saanphaen.workflows.plans.content.diff.file_comparison import ContentComparison, compare_content_files
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from saanphaen.workflows.plans.content.storage.sealing import find_content_file, read_content_bytes
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction
from saanphaen.workflows.plans.editions.edition_status import unanswered_returns
from saanphaen.workflows.plans.editions.lifecycle import find_edition, get_document, last_edition
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Decision, Document, Edition
from saanphaen.workflows.plans.queries.remarks import RemarkView, remarks_of_unit
from saanphaen.workflows.plans.rules.plan_types import cycle_kind_of
from saanphaen.workflows.plans.states import FINAL_STATES
from saanphaen.workflows.plans.tracking.carried_remarks import CONSULTATION_PROMISE_BODY

MAX_SUMMARY_ROWS: Final = 6
"""The number of rows in a list that has to fit on one printed page."""
_CACHE_SIZE: Final = 4  # enough for one request, because an agenda is rendered plan by plan
_comparisons: Final = Cache[tuple[bytes, bytes], ContentComparison](_CACHE_SIZE)  # by the hashes of the two files

blueprint.add_app_template_global(CHANGE_LABELS.get, "act_words")


class VerifiedContentFile(NamedTuple):
    """An edition's content file whose bytes match its hash."""

    document: Document
    file_id: int
    file: bytes


@dataclass(frozen=True, slots=True)
class OpenedEdition:
    """The parsed content of an edition that the signed-in person may read."""

    content: Content
    file_id: int
    may_edit: bool = False

    def object_url(self, uid: str) -> str:
        """Return the URL at which the person edits or reads an object, or "" if it does not exist."""
        from saanphaen.web.plans.editions.page import object_url_in_edition

        if uid not in self.content.items:
            return ""
        return (
            content_edit_url(self.content, uid)
            if self.may_edit
            else object_url_in_edition(self.content, self.file_id, uid)
        )


@dataclass(frozen=True, slots=True)
class ChangeOfObject:
    """The change to one content object between two editions."""

    uid: str
    kind: str
    name: str
    url: str
    act: ChangeAction | None = None  # None if the object is unchanged
    old_name: str = ""  # set if the object was renamed
    before: int | None = None  # The requested budget before and after.
    after: int | None = None
    fields: Sequence[str] = ()  # the labels of the fields that changed
    is_compared: bool = True  # false if there is no earlier version that this reader may see
    unreadable_counts: tuple[int, int] = (0, 0)  # unreadable amounts, which `before` and `after` omit
    moved: tuple[str, str] | None = None  # the old and new parent; both empty if only the order changed
    has_shifted_years: bool = False  # the budget is distributed differently over the years


@dataclass(frozen=True, slots=True)
class Differences:
    """A summary of the changes between two versions of content, with details for some of them."""

    sentences: Sequence[str]
    first: Sequence[ChangeOfObject]
    count: int  # the total number of changes
    before: int  # satang of the whole plan
    after: int
    remarked_uids: Collection[str]  # uids of the objects with a remark pinned to them or to one of their parts
    unreadable_counts: tuple[int, int]  # unreadable amounts, which `before` and `after` omit


def describe_object_change(
    old: Content, new: OpenedEdition, uid: str, action: ChangeAction | None, *, is_moved: bool = False
) -> ChangeOfObject:
    """Describe the change to an object that exists in at least one of two versions."""
    old_object = old.items.get(uid)
    new_object = new.content.items.get(uid)
    content_object = new_object or old.items[uid]
    return ChangeOfObject(
        uid=uid,
        kind=str(KINDS[content_object.body.kind]),
        name=name_of(content_object),
        url=new.object_url(uid),
        act=action,
        old_name=name_of(old_object) if old_object and name_of(old_object) != name_of(content_object) else "",
        before=requested_satang(old, uid),
        after=requested_satang(new.content, uid),
        fields=_changed_field_labels(old, new.content, uid) if action is ChangeAction.CHANGED else (),
        unreadable_counts=(
            unread_amounts(old, uid) if old_object else 0,
            unread_amounts(new.content, uid) if new_object else 0,
        ),
        moved=_old_and_new_parent(old, new.content, uid) if is_moved or action is ChangeAction.MOVED else None,
        has_shifted_years=action is ChangeAction.CHANGED and has_changed_yearly_amounts(old, new.content, uid),
    )


def describe_differences(
    read: Reading,
    document: Document,
    compared: ContentComparison,
    file_id: int,
    selected: Sequence[ObjectChange] | None = None,
) -> Differences:
    """Describe how an edition differs from earlier content.

    Details are given for the `selected` changes, or by default for the largest budget changes.
    """
    old = compared.old
    new = OpenedEdition(compared.new, file_id)
    listed = compared.changes[:MAX_SUMMARY_ROWS] if selected is None else selected
    details = [
        describe_object_change(old, new, change.item.uid, change.act, is_moved=change.is_moved) for change in listed
    ]
    reads_remarks = details and _reads_remarks(document)
    remarks = (
        remarks_of_unit(read.session, document.unit, kind=cycle_kind_of(read.session, document))
        if reads_remarks
        else ()
    )
    pinned = {remark.about for remark in remarks}
    remarked = {
        change.uid
        for change in details
        if change.uid in old.items and pinned & {part.uid for part in old.subtree(change.uid)}
    }
    unread = unread_amounts(old), unread_amounts(new.content)
    summary = summarize_changes(compared)
    return Differences(
        sentences=summary,
        first=details,
        count=len(compared.changes),
        before=compared.old_total,
        after=compared.new_total,
        remarked_uids=remarked,
        unreadable_counts=unread,
    )


def compare_cached(old: bytes, new: bytes) -> ContentComparison:
    """Compare two content files. The result depends only on their bytes, so recent results are cached."""
    hashes = hashlib.sha256(old).digest(), hashlib.sha256(new).digest()
    return _comparisons.get_or_load(hashes, lambda: compare_content_files(old, new))


def load_readable_content(read: Reading, edition: Edition | None) -> VerifiedContentFile | None:
    """Return an edition's content file, or None if it is missing, forbidden to the user or damaged."""
    if edition is None or (file := find_content_file(read.session, edition)) is None:
        return None
    try:
        document = shared_row(read.session, Document, edition.document_id)
        ensure_readable(read, document, file)
        return VerifiedContentFile(document, file.id, read_content_bytes(read.session, file))
    except (PlanNotFound, SealBroken):
        return None


@blueprint.app_template_global()
def differences_between(plan_key: str, before: int, number: int) -> Differences | None:
    """Return the differences between two editions, or None unless the user may read both."""
    with current_or_new_reading() as read:
        document = get_document(read.session, plan_key)
        old, new = (
            load_readable_content(read, find_edition(read.session, document, edition_number))
            for edition_number in (before, number)
        )
        return (
            describe_differences(read, document, compare_cached(old.file, new.file), new.file_id)
            if old and new
            else None
        )


@blueprint.app_template_global()
def became_of(remark: RemarkView, plan_key: str, number: int | None = None) -> ChangeOfObject | None:
    """Describe how the object of a pinned remark changed in an edition, by default the newest."""
    old, new = _editions_to_compare(remark, plan_key, number)
    uid = remark.about or ""
    if new is None:
        return None
    if old is not None and uid in old.content.items:
        return describe_object_change(old.content, new, uid, find_action_on(old.content, new.content, uid))
    if (content_object := new.content.items.get(uid)) is None:
        return None
    return ChangeOfObject(
        uid, str(KINDS[content_object.body.kind]), name_of(content_object), new.object_url(uid), is_compared=False
    )


@blueprint.app_template_global()
def proof_of(remark: RemarkView) -> list[Redline]:
    """Return the redlines of a closed remark's object, from the remark's edition to the answering edition."""
    if remark.about is None or None in (remark.raised_on, remark.closed_in) or remark.closed_document_id is None:
        return []
    old = _open_edition_cached(remark.document_id, remark.raised_on)
    new = _open_edition_cached(remark.closed_document_id, remark.closed_in)
    return redlines(old.content, new.content, remark.about, with_parts=True) if old and new else []


@blueprint.app_template_global()
def is_untouched(remark: RemarkView, plan_key: str, number: int | None = None) -> bool:
    """Return whether the object of a pinned remark is unchanged."""
    old, new = _editions_to_compare(remark, plan_key, number)
    uid = remark.about or ""
    return (
        old is not None
        and new is not None
        and uid in old.content.items
        and not find_action_on(old.content, new.content, uid)
    )


@blueprint.app_template_global()
def remarks_until(document: Document, number: int) -> dict[str, list[RemarkView]]:
    """Return by object the remarks pinned to a plan up to an edition, and those left from earlier plans."""
    remarks_by_object: dict[str, list[RemarkView]] = defaultdict(list)
    if not _reads_remarks(document):
        return remarks_by_object
    with current_or_new_reading() as read:
        for remark in remarks_of_unit(read.session, document.unit, kind=cycle_kind_of(read.session, document)):
            is_inherited = remark.document_id < document.id and remark.closed_document_id in {None, document.id}
            if remark.about and (
                is_inherited or (remark.document_id == document.id and (remark.raised_on or 0) <= number)
            ):
                remarks_by_object[remark.about].append(remark)
    return remarks_by_object


def remarks_on_unchanged_objects(document: Document, number: int) -> list[RemarkView]:
    """Return the remarks pinned before an edition whose objects that edition did not change."""
    pinned = (remark for remarks in remarks_until(document, number).values() for remark in remarks)
    earlier = (remark for remark in pinned if (remark.document_id, remark.raised_on) != (document.id, number))
    # Promises made in this plan's consultation are not due until next year.
    due = (
        remark for remark in earlier if (remark.document_id, remark.body) != (document.id, CONSULTATION_PROMISE_BODY)
    )
    return [remark for remark in due if is_untouched(remark, document.plan_key, number)]


def returns_before(read: Reading, document: Document, number: int) -> list[Decision]:
    """Return the return decisions that an edition answers, if the user may read the plan's remarks."""
    return unanswered_returns(read.session, document, number) if number > 1 and _reads_remarks(document) else []


def summary_url(plan_key: str, file_id: int) -> str:
    """Return the URL of an edition's one-page summary."""
    return url_for("findings.summary", **plan_url_arguments(plan_key), file_id=file_id)


def _reads_remarks(document: Document) -> bool:
    return classify_reader(current_user.actor.capacity, document) is not Reader.PARTNER


def _editions_to_compare(
    remark: RemarkView, plan_key: str, number: int | None
) -> tuple[OpenedEdition | None, OpenedEdition | None]:
    """Return the edition to which a remark was pinned, and the one with which it is compared."""
    if remark.about is None or remark.raised_on is None:
        return None, None
    with current_or_new_reading() as read:
        new = _open_edition_cached(get_document(read.session, plan_key).id, number)
    return _open_edition_cached(remark.document_id, remark.raised_on), new


def _open_edition_cached(document_id: int, number: int | None) -> OpenedEdition | None:
    cached_open: Callable[[int, int | None], OpenedEdition | None] = g.setdefault(
        "opens_contents", lru_cache(_CACHE_SIZE)(_open_edition)
    )
    return cached_open(document_id, number)


def _open_edition(document_id: int, number: int | None) -> OpenedEdition | None:
    with current_or_new_reading() as read:
        session = read.session
        document = session.get_one(Document, document_id)
        edition = last_edition(session, document) if number is None else find_edition(session, document, number)
        if (content_file := load_readable_content(read, edition)) is None:
            return None
        may_edit = number is None and may_draft(current_user, document) and document.state not in FINAL_STATES
        return OpenedEdition(content_from_file(content_file.file), content_file.file_id, may_edit=may_edit)


def _old_and_new_parent(old: Content, new: Content, uid: str) -> tuple[str, str]:
    """Return the names of an object's old and new parent, or two empty strings if it is the same."""
    old_parent, new_parent = (content.parent_of(content.items[uid]) for content in (old, new))
    if (old_parent and old_parent.uid) == (new_parent and new_parent.uid):
        return "", ""
    before, after = (
        name_of(parent) if parent else str(_("at the top level of the plan")) for parent in (old_parent, new_parent)
    )
    return before, after


def _changed_field_labels(old: Content, new: Content, uid: str) -> list[str]:
    old_values = _values_by_label(old, new, uid)
    new_values = _values_by_label(new, old, uid)
    return [title for title in {**new_values, **old_values} if old_values.get(title) != new_values.get(title)]


def _values_by_label(content: Content, other: Content, uid: str) -> dict[str, list[object]]:
    """Collect by field label the values of an object and its parts that may differ in `other`.

    The object's own name is omitted, because a renaming is reported separately.
    """
    values: dict[str, list[object]] = defaultdict(list)
    values[_("Location in the plan")].append(content.items[uid].parent)
    for content_object in content.subtree(uid):
        if content_object.uid != uid:
            values[str(KINDS[content_object.body.kind])].append(name_of(content_object))
        counterpart = other.items.get(content_object.uid)
        if (
            counterpart is None
            or counterpart == content_object
            or replace(counterpart.body, name=content_object.body.name) == content_object.body
        ):
            continue  # An added or removed part is already listed under its kind.
        description = describe_object(content, content_object, with_parts=False)
        if description.blocks:
            values[_("Chapter text")].append(description.blocks)
        for title, value in (*description.facts, *description.figures):
            values[str(title)].append(value)
    return values
