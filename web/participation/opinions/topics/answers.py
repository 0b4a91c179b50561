"""The pages for answering a topic, and for answering a single opinion that has no topic."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from flask import flash, make_response, redirect
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from engine import NotAuthorized, UnitOfWork
from web.core.composition import Reading, directory, reading, transact
from web.core.error_pages.field_errors import own_words
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import Opened, open_round, open_to_work
from web.participation.opinions.queue import by_when, open_next, task_of, topics_left
from web.participation.opinions.topics.forms import AnswerForm, AssignmentForm, sent_number, topic_choices
from web.plans.writing.offices import office_names
from workflows.participation.opinions import listing
from workflows.participation.opinions.answers import groups, reason_templates
from workflows.participation.opinions.answers.group_commands import (
    TopicRenamed,
    group_of_one,
    name_version,
    proposed_topic,
    rename,
)
from workflows.participation.opinions.answers.report import rows_of
from workflows.participation.opinions.classification.near_duplicates import near_group
from workflows.participation.opinions.errors import AnswerRefused, AnswersFinal, GroupChanged
from workflows.participation.opinions.listing import WAITS
from workflows.participation.opinions.masking import masked_row
from workflows.participation.opinions.models import OpinionAct
from workflows.plans.access.partner_masking import veil_of
from workflows.plans.consultation.consultations import TAKEN
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import IS_IN, Opinion, OpinionGroup

GROUP: Final = f"{ROUND}/topics/<int:group_id>"
_SINGLE: Final = f"{ROUND}/register/<int:opinion_id>"
_BESIDE: Final = 8
_LINES: Final = 20
_NEAR: Final = 3
_ACTS: Final = 20


@blueprint.get(GROUP)
@signed_in
def group(cycle: str, unit: str, number: int, group_id: int) -> str:
    """Show the opinions of a topic above its answer."""
    with reading() as read:
        return group_page(read, open_round(read, cycle, unit, number, or_owner=True), group_id)


@blueprint.post(GROUP)
@signed_in
def answer(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Answer all opinions of a topic, and redirect to the next unanswered topic."""
    with reading() as read:
        round_page = open_round(read, cycle, unit, number, or_owner=True)
        form = AnswerForm.sent()
        _group(read, round_page, group_id)
        if not round_page.may_answer:
            raise AnswersFinal if round_page.is_drafter or round_page.owner else NotAuthorized

    def save_answer(uow: UnitOfWork, said: groups.Answer) -> int:
        round_ = round_page.within(uow)
        if form.renames:
            rename(uow, round_, group_id, form.topic, seen=form.seen_name)
        return groups.answer(uow, round_, group_id, said, revision=sent_number("revision"))

    status = _save(round_page, form, save_answer)
    with reading() as read:
        if status:
            return make_response(group_page(read, round_page, group_id, form), status)
        if form.stay:
            return redirect(round_page.url(_after(round_page, form), group_id=group_id), 303)
        next_topics = listing.topics(
            read.session, round_page.round, WAITS, OpinionGroup.owner == round_page.owner, limit=1
        )
        return (
            redirect(round_page.url("group", group_id=next_topics[0].id), 303)
            if next_topics
            else open_next(read, round_page)
        )


@blueprint.get(_SINGLE)
@signed_in
def single(cycle: str, unit: str, number: int, opinion_id: int) -> Response:
    """Show one opinion with the answer form, or redirect to its topic if it has one."""
    with reading() as read:
        round_page = open_to_work(read, cycle, unit, number)
        opinion = _opinion(read, round_page, opinion_id)
        if opinion.group_id:
            return redirect(round_page.url("group", group_id=opinion.group_id), 303)
        form = AnswerForm({"topic": proposed_topic(opinion.on_what)}, is_new_topic=True)
        return make_response(_single_page(read, round_page, opinion, form))


@blueprint.post(_SINGLE)
@signed_in
def answer_single(cycle: str, unit: str, number: int, opinion_id: int) -> Response:
    """Answer one opinion as a topic of its own, and redirect to the next opinion without a topic."""
    with reading() as read:
        round_page = open_to_work(read, cycle, unit, number)
        form = AnswerForm.sent(is_new_topic=True)
        _opinion(read, round_page, opinion_id)

    def save_answer(uow: UnitOfWork, said: groups.Answer) -> int:
        round_ = round_page.within(uow)
        return groups.answer(uow, round_, group_of_one(uow, round_, opinion_id, form.topic).id, said)

    status = _save(round_page, form, save_answer)
    with reading() as read:
        opinion = _opinion(read, round_page, opinion_id)
        if opinion.group_id is None:
            return make_response(_single_page(read, round_page, opinion, form), status)
        is_repeated = (opinion.disposition, opinion.reason) == (form.initial["disposition"], form.initial["reason"])
        if status and not is_repeated:
            return make_response(group_page(read, round_page, opinion.group_id, form), status)
        if form.stay:
            return redirect(round_page.url(_after(round_page, form), group_id=opinion.group_id), 303)
        later = (IS_IN, Opinion.group_id.is_(None), Opinion.id > opinion_id)
        next_ids = [
            next_opinion.id
            for next_opinion, _topic in listing.opinions(read.session, round_page.round, *later, limit=1)
        ]
        return (
            redirect(round_page.url("single", opinion_id=next_ids[0]), 303) if next_ids else open_next(read, round_page)
        )


def group_page(
    read: Reading, opened: Opened, group_id: int, sent: AnswerForm | None = None, giving: AssignmentForm | None = None
) -> str:
    """Render the page of a topic. With a `submitted_form`, also show what has changed since it was loaded."""
    session = read.session
    round_ = opened.round
    opinion_group = _group(read, opened, group_id)
    counts = listing.count_members(session, group_id)
    is_outdated = sent is not None and (sent.revision or sent_number("revision")) != opinion_group.revision
    newest_seen_id = sent_number("newest") if is_outdated else 0
    page = offset_page("page", counts.wordings, size=_LINES)
    unanswered_count = listing.count_topics(session, round_, WAITS, *opened.own_groups) if opened.may_answer else 0
    actions = () if opened.owner else listing.acts(session, round_, OpinionAct.group_id == group_id, limit=_ACTS)
    # Only the partner mask applies, so that a link that the office typed stays in its form.
    mask_names = veil_of(session, round_.document.id).over if opened.owner else str
    stored = {
        "disposition": opinion_group.disposition or "",
        "reason": mask_names(opinion_group.reason),
        "passed_to": mask_names(opinion_group.passed_to),
    }
    may_assign = opened.may_work and round_.takes_opinions
    published = rows_of(session, round_, OpinionGroup.id == group_id) if round_.consultation.published_at else []
    return opened.render(
        "group.html",
        lost=next((row for row in published if row.losses), None),
        heading=by_when(topics_left(unanswered_count), opened, task_of(read, opened)) if unanswered_count else "",
        done=opened.progress(read),
        group=masked_row(round_, opinion_group),
        counted=counts,
        lines=listing.wordings(session, round_, group_id, after=newest_seen_id, skip=page.offset, limit=_LINES),
        part=page,
        near=near_group(session, round_, group_id, lines=_NEAR) if opened.may_work else None,
        beside=listing.topics(session, round_, *opened.own_groups, limit=_BESIDE),
        form=sent or AnswerForm(stored),
        seen_name=(sent.seen_name if sent and sent.renames else None) or name_version(opinion_group),
        is_overtaken=is_outdated,
        seen=newest_seen_id,
        joined=counts.opinions - sent_number("size"),
        acts=actions,
        names=directory().names_of(session, {action.actor for action in actions} | {opinion_group.answered_by or ""}),
        owner=directory().group_title(session, opinion_group.owner) if opinion_group.owner else "",
        choices=topic_choices(read, opened) if opened.may_work else [],
        giving=giving or (AssignmentForm(read, opened, opinion_group) if may_assign else None),
        **_offered(read, opened),
    )


def _after(round_page: Opened, form: AnswerForm) -> str:
    return "effect" if round_page.is_drafter and form.initial["disposition"] in TAKEN else "group"


def _single_page(read: Reading, round_page: Opened, opinion: Opinion, form: AnswerForm) -> str:
    return round_page.render("single.html", opinion=opinion, form=form, **_offered(read, round_page))


def _offered(read: Reading, round_page: Opened) -> dict[str, object]:
    """Return the templates and offices that the answer form suggests. Only drafters get the unit's templates."""
    custom_templates = reason_templates.own_templates(read.session, round_page.round) if round_page.may_work else []
    offices = office_names(read, round_page.round.document.unit) if round_page.may_answer else []
    return {"templates": {**dict.fromkeys(custom_templates, ""), **reason_templates.SHIPPED}, "offices": offices}


def _save(round_page: Opened, form: AnswerForm, save_answer: Callable[[UnitOfWork, groups.Answer], int]) -> int | None:
    """Save an answer and return None, or return the HTTP status with which to show the form again."""
    if form.template is not None:
        return 200
    if not form.validate():
        return 422
    try:
        opinion_count = transact(lambda uow: save_answer(uow, form.answer()))
    except TopicRenamed as conflict:
        form.show_other_name(conflict.name)
        return 409
    except GroupChanged:
        return 409
    except (AnswerRefused, reason_templates.OnlyATemplate) as error:
        form.add_error(str(error.facts["field"]), own_words(error))
        return 422
    flash(_("The answer is saved. Opinions covered: %(count)s.", count=f"{opinion_count:,}"), "done")
    if not round_page.owner:  # A partner must not learn whether a name is on record.
        with reading() as read:
            if veil_of(read.session, round_page.round.document.id).found(f"{form.topic}\n{form.reason}"):
                flash(
                    _("The public will not see the name or number in that answer, even if it is an office's."),
                    "due",
                )
    return None


def _group(read: Reading, round_page: Opened, group_id: int) -> OpinionGroup:
    opinion_group = groups.get_group(read.session, round_page.round, group_id)
    if round_page.owner and opinion_group.owner != round_page.owner:
        raise PlanNotFound(f"Expected a group {group_id} of this office, but it has none such.")
    return opinion_group


def _opinion(read: Reading, round_page: Opened, opinion_id: int) -> Opinion:
    for opinion, _topic in listing.opinions(read.session, round_page.round, IS_IN, Opinion.id == opinion_id, limit=1):
        return opinion
    raise PlanNotFound(f"Expected an opinion {opinion_id} to answer in {round_page.round.key}, but there is none.")
