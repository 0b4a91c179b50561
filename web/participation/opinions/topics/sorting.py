"""The pages on which a person sorts with proposals at hand: wording by wording, or near copies at once."""

from __future__ import annotations

import threading
from collections import defaultdict
from collections.abc import Callable, Sequence
from typing import Final

from flask import flash, make_response, redirect, request
from flask_babel import gettext as _
from sqlalchemy import ColumnElement, select
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, composition, reading, transact
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import Opened, open_to_work
from web.participation.opinions.queue import open_next
from web.participation.opinions.topics.actions import with_what_is_typed
from web.participation.opinions.topics.answers import GROUP
from web.participation.opinions.topics.forms import sent_number, sent_text, tell_joined, topic_choices
from workflows.participation.opinions import listing
from workflows.participation.opinions.answers.group_commands import BY_OBJECT, group_named
from workflows.participation.opinions.answers.groups import get_group
from workflows.participation.opinions.classification import near_duplicates, topic_assignment
from workflows.participation.opinions.classification.comparison_job import UNCOMPARED, Comparer
from workflows.participation.opinions.classification.topic_assignment import UNSORTED
from workflows.participation.opinions.classification.topic_suggestions import means_of
from workflows.participation.opinions.errors import GroupChanged, GroupRefused, NothingChosen
from workflows.participation.opinions.rounds import Round, begin_work
from workflows.participation.surveys.starting_topics import StartingTopics
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import IS_IN, Opinion, OpinionGroup

_NEW: Final = "new:"  # begins the choice of a topic that does not exist yet
_LINES: Final = 20
_SETS: Final = 5
_OF_A_SET: Final = 10
_OF_ONE_SET: Final = 100
_WITHOUT_WORKER: Final = 2000
_ONE_AT_A_TIME: Final = threading.Lock()
_Act = Callable[[UnitOfWork, Round], tuple[str, list[int]]]  # what is told of it, and the acts that can be undone


@blueprint.get(f"{ROUND}/sort")
@signed_in
def sort(cycle: str, unit: str, number: int) -> str:
    """Show a page of unsorted wordings, each with its likeliest topics."""
    with reading() as read:
        return _sort_page(read, open_to_work(read, cycle, unit, number))


@blueprint.post(f"{ROUND}/sort")
@signed_in
def sort_page(cycle: str, unit: str, number: int) -> Response:
    """Put each wording into the topic that was chosen or named for it."""
    return _save(_opened(cycle, unit, number), "sort", _sort, _sort_page)


@blueprint.post(f"{ROUND}/sort/undo")
@signed_in
def undo_sorting(cycle: str, unit: str, number: int) -> Response:
    """Take back what was saved last."""
    opened, acts = _opened(cycle, unit, number), [listing.as_id(one) or 0 for one in sent_text("acts").split(".")]
    tell_joined(transact(lambda uow: topic_assignment.undo(uow, opened.within(uow), acts[:_LINES])), None)
    return redirect(opened.url("near_copies" if sent_text("back") == "near_copies" else "sort"), 303)


@blueprint.get(f"{ROUND}/copies")
@signed_in
def near_copies(cycle: str, unit: str, number: int) -> str:
    """Show sets of near copies with what differs in them."""
    with reading() as read:
        return _copies_page(read, open_to_work(read, cycle, unit, number))


@blueprint.post(f"{ROUND}/copies")
@signed_in
def join_copies(cycle: str, unit: str, number: int) -> Response:
    """Join the ticked copies of a set in a topic, or keep them apart."""
    return _save(_opened(cycle, unit, number), "near_copies", _join, _copies_page)


@blueprint.post(f"{GROUP}/copies")
@signed_in
def join_group(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Do the same from the page of a topic, which keeps the answer that is being typed."""
    opened = _opened(cycle, unit, number)

    def act(uow: UnitOfWork) -> tuple[str, int | None]:
        begin_work(uow, round_ := opened.within(uow))
        group = get_group(uow.session, round_, group_id)
        was_current = group.revision == sent_number("revision")
        return _join(uow, round_, group_id)[0], group.revision if was_current else None

    try:
        told, revision = transact(act)
    except (NothingChosen, GroupChanged) as error:
        flash(_why_not(error), "due")
        return with_what_is_typed(opened, group_id)
    flash(told, "done")
    return with_what_is_typed(opened, group_id, revision)


@blueprint.get(f"{ROUND}/copies/progress")
@signed_in
def comparing(cycle: str, unit: str, number: int) -> str:
    """Tell a page how far the worker has compared."""
    with reading() as read:
        opened = open_to_work(read, cycle, unit, number)
        return opened.render("_comparing.html", **_progress(read, opened))


@blueprint.post(f"{ROUND}/copies/progress")
@signed_in
def compare_now(cycle: str, unit: str, number: int) -> Response:
    """Compare a portion at once, for whoever does not wait for the worker."""
    opened = _opened(cycle, unit, number)
    with _ONE_AT_A_TIME:
        Comparer(composition().engine).compare(opened.round.id, most=_WITHOUT_WORKER)
    return redirect(opened.url("near_copies"), 303)


def _opened(cycle: str, unit: str, number: int) -> Opened:
    with reading() as read:
        return open_to_work(read, cycle, unit, number)


def _progress(read: Reading, opened: Opened) -> dict[str, int]:
    return listing.count_each(read.session, opened.round, {"total": IS_IN, "uncompared": UNCOMPARED})


def _proposals(read: Reading, opened: Opened, texts: Sequence[tuple[str, int | None]]) -> dict[str, object]:
    """Return what both pages offer for texts; the topic that a copy of one is in comes first."""
    means = means_of(read.session, opened.round)
    ranked = [list(dict.fromkeys([known, *means.likeliest(text)])) for text, known in texts]
    wanted = select(OpinionGroup).where(OpinionGroup.id.in_({one for its in ranked for one in its if one}))
    groups = {one.id: one for one in read.session.scalars(wanted)}
    starting = StartingTopics(read.session, opened.round, read.now)
    proposals = []
    for (text, _known), group_ids in zip(texts, ranked, strict=True):
        existing = [groups[group_id] for group_id in group_ids if group_id and group_id in groups]
        new = [{"id": _NEW + name, "topic": name, "disposition": None} for name in starting.likeliest(text)]
        proposals.append([*existing, *new][:3])
    choices = topic_choices(read, opened)
    return {"proposals": proposals, "choices": choices, "starting_topics": starting.names, "typed": sent_text}


def _sort_page(read: Reading, opened: Opened, wrong: str = "") -> str:
    session, round_ = read.session, opened.round
    left, newest = listing.count(session, round_, UNSORTED)
    part = offset_page("page", topic_assignment.count_wordings(session, round_), size=_LINES)
    lines = topic_assignment.unsorted(session, round_, Opinion.id <= newest, skip=part.offset, limit=_LINES)
    offered = _proposals(read, opened, [(one.text, None) for one, _times in lines]) | _progress(read, opened)
    shown = {"left": left, "newest": newest, "part": part, "lines": lines, "wrong": wrong}
    shown["by_object"] = listing.count(session, round_, *BY_OBJECT)[0]
    return opened.render("sort.html", set_count=near_duplicates.count_sets(session, round_), **shown, **offered)


def _copies_page(read: Reading, opened: Opened, wrong: str = "") -> str:
    session, round_, label = read.session, opened.round, request.args.get("of", "").replace("\0", "")
    part = offset_page("page", near_duplicates.count_sets(session, round_), size=_SETS)
    one = near_duplicates.sets(session, round_, Opinion.alike == label, limit=1, lines=_OF_ONE_SET) if label else []
    sets = one or near_duplicates.sets(session, round_, skip=part.offset, limit=_SETS, lines=_OF_A_SET)
    texts = [(its.lines[0][0].text, its.beside[0].group_id if its.beside else None) for its in sets]
    offered = _proposals(read, opened, texts) | _progress(read, opened)
    shown = {"sets": sets, "of": label if one else None, "part": part, "wrong": wrong, "set_count": part.total}
    return opened.render("copies.html", left=listing.count(session, round_, UNSORTED)[0], **shown, **offered)


def _save(opened: Opened, name: str, act: _Act, page: Callable[[Reading, Opened, str], str]) -> Response:
    try:
        told, acts = transact(lambda uow: act(uow, opened.within(uow)))
    except (NothingChosen, GroupRefused, GroupChanged, PlanNotFound) as error:
        with reading() as read:
            status = 422 if isinstance(error, NothingChosen | GroupRefused) else 409
            return make_response(page(read, opened, _why_not(error)), status)
    flash(told, "done")
    undo = ".".join(map(str, acts))
    with reading() as read:
        count_left = topic_assignment.count_wordings if name == "sort" else near_duplicates.count_sets
        if not count_left(read.session, opened.round):
            return open_next(read, opened, undo=undo)
    place = {one: request.args.get(one) for one in ("page", "of")}
    return redirect(opened.url(name, undo=undo or None, **place), 303)


def _why_not(error: Exception) -> str:
    if isinstance(error, GroupRefused):
        return str(_("The name of a topic has at most 300 characters. Shorten it."))
    if isinstance(error, NothingChosen):
        return str(_("Choose at least one opinion, and its topic."))
    return str(_("Some of these opinions have changed in the meantime, so nothing was done. Look again."))


def _digests(most: int) -> list[str]:
    return [one.replace("\0", "") for one in request.form.getlist("wording")[:most]]


def _topic_name(line: str) -> str:
    chosen = sent_text(f"into-{line}")
    return sent_text(f"topic-{line}") or (chosen.removeprefix(_NEW) if chosen.startswith(_NEW) else "")


def _topic_for(uow: UnitOfWork, round_: Round, line: str) -> int:
    named = _topic_name(line)
    return group_named(uow, round_, named).id if named else sent_number(f"into-{line}")


def _sort(uow: UnitOfWork, round_: Round) -> tuple[str, list[int]]:
    begin_work(uow, round_)
    meant = [one for one in _digests(_LINES) if _topic_name(one) or sent_number(f"into-{one}")]
    if not meant:
        raise NothingChosen
    shown, chosen = Opinion.id <= sent_number("newest"), defaultdict(list)
    still = topic_assignment.unsorted(uow.session, round_, shown, Opinion.digest.in_(meant), limit=_LINES)
    for one, _times in still:
        chosen[_topic_for(uow, round_, one.digest)].append(one.digest)
    told, acts = _put(uow, round_, {group: shown & Opinion.digest.in_(its) for group, its in chosen.items()})
    if gone := len(meant) - len(still):
        told += " " + _(
            "Rows skipped, since somebody has sorted or changed them in the meantime: %(count)s.", count=gone
        )
    return told, acts


def _join(uow: UnitOfWork, round_: Round, group_id: int = 0) -> tuple[str, list[int]]:
    begin_work(uow, round_)
    label, meant = sent_text("set"), _digests(_OF_ONE_SET)
    shown = (Opinion.alike == label) & (Opinion.id <= sent_number("set-newest"))
    which = shown & Opinion.digest.in_(meant)
    if sent_text("rest"):
        which |= shown & Opinion.digest.not_in(sent_text("rest").split()[:_OF_ONE_SET])
    elif not meant:
        raise NothingChosen
    if listing.count(uow.session, round_, UNSORTED, shown)[0] != sent_number("set-size"):
        raise GroupChanged
    if "apart" in request.form:
        count = near_duplicates.keep_apart(uow, round_, which)
        return str(_("Opinions kept apart, to be sorted one by one: %(count)s.", count=f"{count:,}")), []
    if not (group_id := group_id or _topic_for(uow, round_, label)):
        raise NothingChosen
    return _put(uow, round_, {group_id: which})


def _put(uow: UnitOfWork, round_: Round, chosen: dict[int, ColumnElement[bool]]) -> tuple[str, list[int]]:
    acts = topic_assignment.put(uow, round_, chosen)
    count = f"{sum(one.count for one in acts):,}"
    told = _("Opinions sorted: %(count)s. Their topics: %(topics)s.", count=count, topics=len(acts))
    if answered := sum(one.count for one in acts if uow.session.get_one(OpinionGroup, one.group_id).disposition):
        told += " " + _("Of these, %(count)s received their topic's existing answer.", count=f"{answered:,}")
    return told, [one.id for one in acts]
