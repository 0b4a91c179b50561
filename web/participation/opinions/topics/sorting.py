"""The pages for sorting opinions into suggested topics, by text or by clusters of near-duplicates.

Opinions with the same text share a `digest`, and those of a cluster share a label in `alike`. URLs and forms call a
cluster "copies" or a "set". Forms send the ID of the `newest` opinion shown, so that later opinions are not sorted
unseen.
"""

from __future__ import annotations

import threading
from collections import defaultdict
from collections.abc import Callable, Sequence
from typing import Final

from flask import flash, make_response, redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import ColumnElement, select
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.inputs import Action, Button, ByKey, Code, Many, Parameter, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing
from saanphaen.web.participation.opinions.inputs import number_or_zero, without_nul
from saanphaen.web.participation.opinions.queue import redirect_to_next_step
from saanphaen.web.participation.opinions.topics.actions import return_with_unsaved_answer
from saanphaen.web.participation.opinions.topics.answers import GROUP_PATH
from saanphaen.web.participation.opinions.topics.forms import (
    TopicAction,
    flash_moved_opinions,
    topic_choices,
)
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.answers.group_commands import (
    UNGROUPED_WITH_SUBJECT,
    get_or_create_named_group,
)
from saanphaen.workflows.participation.opinions.answers.groups import get_group
from saanphaen.workflows.participation.opinions.classification import near_duplicates, topic_assignment
from saanphaen.workflows.participation.opinions.classification.comparison_job import UNCOMPARED, Comparer
from saanphaen.workflows.participation.opinions.classification.topic_assignment import UNSORTED
from saanphaen.workflows.participation.opinions.classification.topic_suggestions import build_topic_model
from saanphaen.workflows.participation.opinions.errors import GroupChanged, GroupRefused, NothingChosen
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round_for_editing
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion, OpinionGroup

_NEW_TOPIC_PREFIX: Final = "new:"  # marks the choice of a topic that does not exist yet
_TEXTS_PER_PAGE: Final = 20
_CLUSTERS_PER_PAGE: Final = 5
_TEXTS_PER_CLUSTER: Final = 10
_TEXTS_IN_EXPANDED_CLUSTER: Final = 100
_MAX_COMPARED_IN_REQUEST: Final = 2000
_COMPARISON_LOCK: Final = threading.Lock()
_SortAction = Callable[[UnitOfWork, Round], tuple[str, list[int]]]  # returns a message and the IDs for undoing it


class SortingQuery(Query):
    """The page, and the cluster that is expanded."""

    page = Parameter(str)
    cluster = Parameter(without_nul, name="of")


class SortingChoices(Action):
    """The texts or the cluster that the page showed, and the topic for each row."""

    digests = Many(without_nul, name="wording")
    chosen_topics = ByKey("into-")
    named_topics = ByKey("topic-")
    newest = Parameter(number_or_zero, default=0)
    cluster = Parameter(clean_text, default="", name="set")
    cluster_size = Parameter(number_or_zero, default=0, name="set-size")
    cluster_newest = Parameter(number_or_zero, default=0, name="set-newest")
    rest = Parameter(clean_text, default="")
    apart = Button()

    def topic_name(self, row_key: str) -> str:
        """Return the name that was typed for a row, or that of the new topic that was chosen."""
        chosen = self.chosen_topics.get(row_key, "")
        suggested = chosen.removeprefix(_NEW_TOPIC_PREFIX) if chosen.startswith(_NEW_TOPIC_PREFIX) else ""
        return clean_text(self.named_topics.get(row_key, "")) or clean_text(suggested)

    def topic_id(self, row_key: str) -> int:
        """Return the existing topic that was chosen for a row, or 0."""
        return number_or_zero(self.chosen_topics.get(row_key, ""))


class UndoAction(Action):
    """The history entries to undo, and the page to return to."""

    acts = Code()
    back = Code()


@blueprint.get(f"{ROUND}/sort")
@signed_in
@describe_route(_l("Sort into topics"), expect.DRAFT_EDITORS)
def sort(cycle: str, unit: str, number: int) -> str:
    """Show a page of unsorted texts, each with its likeliest topics."""
    with reading() as read:
        return _sort_page(read, load_round_for_editing(read, cycle, unit, number))


@blueprint.post(f"{ROUND}/sort")
@signed_in
@describe_route(_l("Sort as chosen"), expect.DRAFT_EDITORS.checked)
def sort_page(cycle: str, unit: str, number: int) -> Response:
    """Put each text into the topic that was selected or typed for it."""
    return _save(_load_editable_round(cycle, unit, number), "sort", _sort_texts, _sort_page)


@blueprint.post(f"{ROUND}/sort/undo")
@signed_in
@describe_route(_l("Undo this sorting"), expect.DRAFT_EDITORS)
def undo_sorting(cycle: str, unit: str, number: int) -> Response:
    """Undo the most recent sorting."""
    round_page = _load_editable_round(cycle, unit, number)
    action_ids = [listing.as_id(action_id) or 0 for action_id in UndoAction().acts.split(".")]
    flash_moved_opinions(
        transact(
            lambda uow: topic_assignment.undo_topic_assignment(
                uow, round_page.round_in(uow), action_ids[:_TEXTS_PER_PAGE]
            )
        ),
        None,
    )
    return redirect(round_page.url("near_copies" if UndoAction().back == "near_copies" else "sort"), 303)


@blueprint.get(f"{ROUND}/copies")
@signed_in
@describe_route(_l("Sets of near-duplicates"), expect.DRAFT_EDITORS)
def near_copies(cycle: str, unit: str, number: int) -> str:
    """Show the clusters of near-duplicates, with their differences highlighted."""
    with reading() as read:
        return _copies_page(read, load_round_for_editing(read, cycle, unit, number))


@blueprint.post(f"{ROUND}/copies")
@signed_in
@describe_route(_l("Group selected"), expect.DRAFT_EDITORS.checked)
def join_copies(cycle: str, unit: str, number: int) -> Response:
    """Put the ticked duplicates of a cluster into a topic, or keep them apart."""
    return _save(_load_editable_round(cycle, unit, number), "near_copies", _join_cluster, _copies_page)


@blueprint.post(f"{GROUP_PATH}/copies")
@signed_in
@describe_route(_l("Group selected"), expect.DRAFT_EDITORS)
def join_group(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Add near-duplicates to a topic from its own page, keeping the answer that is being typed."""
    round_page = _load_editable_round(cycle, unit, number)

    def join_duplicates(uow: UnitOfWork) -> tuple[str, int | None]:
        round_ = round_page.round_in(uow)
        lock_round_for_editing(uow, round_)
        group = get_group(uow.session, round_, group_id)
        was_current = group.revision == TopicAction().revision
        return _join_cluster(uow, round_, group_id)[0], group.revision if was_current else None

    try:
        message, revision = transact(join_duplicates)
    except (NothingChosen, GroupChanged) as error:
        flash(_error_message(error), "due")
        return return_with_unsaved_answer(round_page, group_id)
    flash(message, "done")
    return return_with_unsaved_answer(round_page, group_id, revision)


@blueprint.get(f"{ROUND}/copies/progress")
@signed_in
@describe_route(_l("Sets of near-duplicates"), expect.DRAFT_EDITORS)
def comparing(cycle: str, unit: str, number: int) -> str:
    """Show the progress of the worker's comparison."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number)
        return round_page.render("_comparing.html", **_progress(read, round_page))


@blueprint.post(f"{ROUND}/copies/progress")
@signed_in
@describe_route(_l("Compare now"), expect.DRAFT_EDITORS)
def compare_now(cycle: str, unit: str, number: int) -> Response:
    """Compare a batch of opinions in this request, without waiting for the worker."""
    round_page = _load_editable_round(cycle, unit, number)
    with _COMPARISON_LOCK:
        Comparer(composition().engine).compare(round_page.round.id, limit=_MAX_COMPARED_IN_REQUEST)
    return redirect(round_page.url("near_copies"), 303)


def _load_editable_round(cycle: str, unit: str, number: int) -> RoundPage:
    with reading() as read:
        return load_round_for_editing(read, cycle, unit, number)


def _progress(read: Reading, round_page: RoundPage) -> dict[str, int]:
    counts = listing.count_each(read.session, round_page.round, {"total": IS_ADMITTED, "uncompared": UNCOMPARED})
    return {**counts, "comparison_failed": Comparer.has_failed(read.session, round_page.round.id)}


def _topic_suggestions(
    read: Reading, round_page: RoundPage, texts: Sequence[tuple[str, int | None]]
) -> dict[str, object]:
    """Return the template values that suggest topics for texts. The topic of a near-duplicate comes first."""
    from saanphaen.workflows.participation.surveys.starting_topics import StartingTopics

    topic_model = build_topic_model(read.session, round_page.round)
    ranked = [
        list(dict.fromkeys([known_group_id, *topic_model.closest_topics(text)])) for text, known_group_id in texts
    ]
    query = select(OpinionGroup).where(
        OpinionGroup.id.in_({group_id for ranking in ranked for group_id in ranking if group_id})
    )
    groups = {group.id: group for group in read.session.scalars(query)}
    starting = StartingTopics(read.session, round_page.round, read.now)
    proposals = []
    for (text, _known), group_ids in zip(texts, ranked, strict=True):
        existing = [groups[group_id] for group_id in group_ids if group_id and group_id in groups]
        new_topics = [
            {"id": _NEW_TOPIC_PREFIX + name, "topic": name, "disposition": None} for name in starting.likeliest(text)
        ]
        proposals.append([*existing, *new_topics][:3])
    choices = topic_choices(read, round_page)
    return {"proposals": proposals, "choices": choices, "starting_topics": starting.names, "sorting": SortingChoices()}


def _sort_page(read: Reading, round_page: RoundPage, error_message: str = "") -> str:
    session = read.session
    round_ = round_page.round
    unsorted_count, newest = listing.count_opinions(session, round_, UNSORTED)
    page = offset_page("page", topic_assignment.count_wordings(session, round_), size=_TEXTS_PER_PAGE)
    texts = topic_assignment.list_unsorted(
        session, round_, Opinion.id <= newest, skip=page.offset, limit=_TEXTS_PER_PAGE
    )
    suggestions = _topic_suggestions(read, round_page, [(opinion.text, None) for opinion, _times in texts]) | _progress(
        read, round_page
    )
    context = {"left": unsorted_count, "newest": newest, "part": page, "lines": texts, "wrong": error_message}
    context["by_object"] = listing.count_opinions(session, round_, *UNGROUPED_WITH_SUBJECT)[0]
    return round_page.render(
        "sort.html", set_count=near_duplicates.count_clusters(session, round_), **context, **suggestions
    )


def _copies_page(read: Reading, round_page: RoundPage, error_message: str = "") -> str:
    session = read.session
    round_ = round_page.round
    label = SortingQuery().cluster
    page = offset_page("page", near_duplicates.count_clusters(session, round_), size=_CLUSTERS_PER_PAGE)
    expanded = (
        near_duplicates.list_clusters(
            session, round_, Opinion.alike == label, limit=1, lines=_TEXTS_IN_EXPANDED_CLUSTER
        )
        if label
        else []
    )
    clusters = expanded or near_duplicates.list_clusters(
        session, round_, skip=page.offset, limit=_CLUSTERS_PER_PAGE, lines=_TEXTS_PER_CLUSTER
    )
    texts = [
        (cluster.lines[0][0].text, cluster.classified_member[0].group_id if cluster.classified_member else None)
        for cluster in clusters
    ]
    suggestions = _topic_suggestions(read, round_page, texts) | _progress(read, round_page)
    context = {
        "sets": clusters,
        "of": label if expanded else None,
        "part": page,
        "wrong": error_message,
        "set_count": page.total,
    }
    return round_page.render(
        "copies.html", left=listing.count_opinions(session, round_, UNSORTED)[0], **context, **suggestions
    )


def _save(
    round_page: RoundPage, endpoint: str, action: _SortAction, render_page: Callable[[Reading, RoundPage, str], str]
) -> Response:
    """Run a sorting action and redirect, or show the page again with the error."""
    try:
        message, action_ids = transact(lambda uow: action(uow, round_page.round_in(uow)))
    except (NothingChosen, GroupRefused, GroupChanged, PlanNotFound) as error:
        with reading() as read:
            status = 422 if isinstance(error, NothingChosen | GroupRefused) else 409
            return make_response(render_page(read, round_page, _error_message(error)), status)
    flash(message, "done")
    undo = ".".join(map(str, action_ids))
    with reading() as read:
        count_left = topic_assignment.count_wordings if endpoint == "sort" else near_duplicates.count_clusters
        if not count_left(read.session, round_page.round):
            return redirect_to_next_step(read, round_page, undo=undo)
    query = SortingQuery()
    return redirect(round_page.url(endpoint, undo=undo or None, page=query.page, of=query.cluster), 303)


def _error_message(error: Exception) -> str:
    if isinstance(error, GroupRefused):
        return str(_("The name of a topic has at most 300 characters. Shorten it."))
    if isinstance(error, NothingChosen):
        return str(_("Choose at least one opinion, and its topic."))
    return str(_("Some of these opinions have changed in the meantime, so nothing was done. Look again."))


def _topic_for(uow: UnitOfWork, round_: Round, row_key: str) -> int:
    sorting = SortingChoices()
    name = sorting.topic_name(row_key)
    return get_or_create_named_group(uow, round_, name).id if name else sorting.topic_id(row_key)


def _sort_texts(uow: UnitOfWork, round_: Round) -> tuple[str, list[int]]:
    lock_round_for_editing(uow, round_)
    sorting = SortingChoices()
    digests = [
        digest for digest in sorting.digests[:_TEXTS_PER_PAGE] if sorting.topic_name(digest) or sorting.topic_id(digest)
    ]
    if not digests:
        raise NothingChosen
    was_shown = Opinion.id <= sorting.newest
    digests_by_group = defaultdict(list)
    still_unsorted = topic_assignment.list_unsorted(
        uow.session, round_, was_shown, Opinion.digest.in_(digests), limit=_TEXTS_PER_PAGE
    )
    for opinion, _times in still_unsorted:
        digests_by_group[_topic_for(uow, round_, opinion.digest)].append(opinion.digest)
    message, action_ids = _assign_and_describe(
        uow,
        round_,
        {group: was_shown & Opinion.digest.in_(group_digests) for group, group_digests in digests_by_group.items()},
    )
    if skipped := len(digests) - len(still_unsorted):
        message += " " + _(
            "Rows skipped, since somebody has sorted or changed them in the meantime: %(count)s.", count=skipped
        )
    return message, action_ids


def _join_cluster(uow: UnitOfWork, round_: Round, group_id: int = 0) -> tuple[str, list[int]]:
    lock_round_for_editing(uow, round_)
    sorting = SortingChoices()
    label = sorting.cluster
    digests = sorting.digests[:_TEXTS_IN_EXPANDED_CLUSTER]
    was_shown = (Opinion.alike == label) & (Opinion.id <= sorting.cluster_newest)
    selection = was_shown & Opinion.digest.in_(digests)
    # The checkbox "rest" selects the texts that the page did not list. Its value holds the listed digests.
    if sorting.rest:
        selection |= was_shown & Opinion.digest.not_in(sorting.rest.split()[:_TEXTS_IN_EXPANDED_CLUSTER])
    elif not digests:
        raise NothingChosen
    if listing.count_opinions(uow.session, round_, UNSORTED, was_shown)[0] != sorting.cluster_size:
        raise GroupChanged
    if sorting.apart:
        count = near_duplicates.keep_apart(uow, round_, selection)
        return str(_("Opinions kept apart, to be sorted one by one: %(count)s.", count=f"{count:,}")), []
    if not (group_id := group_id or _topic_for(uow, round_, label)):
        raise NothingChosen
    return _assign_and_describe(uow, round_, {group_id: selection})


def _assign_and_describe(
    uow: UnitOfWork, round_: Round, conditions_by_group: dict[int, ColumnElement[bool]]
) -> tuple[str, list[int]]:
    actions = topic_assignment.assign_topics(uow, round_, conditions_by_group)
    count = f"{sum(action.count for action in actions):,}"
    message = _("Opinions sorted: %(count)s. Their topics: %(topics)s.", count=count, topics=len(actions))
    if answered := sum(
        action.count for action in actions if uow.session.get_one(OpinionGroup, action.group_id).disposition
    ):
        message += " " + _("Of these, %(count)s received their topic's existing answer.", count=f"{answered:,}")
    return message, [action.id for action in actions]
