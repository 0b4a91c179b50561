"""The pages for answering a topic, and for answering a single opinion that has no topic.

A topic is a group of opinions that share one answer, which is a disposition (such as accepted) and a reason.
`round_page.owner` is set if the user belongs to a partner office, which sees only the topics assigned to it.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from flask import flash, make_response, redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.core.composition import Reading, current_or_new_reading, directory, reading, transact
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing, load_round_page
from saanphaen.web.participation.opinions.queue import (
    open_task_of_round,
    redirect_to_next_step,
    topics_left,
    with_due_date,
)
from saanphaen.web.participation.opinions.topics.forms import (
    AnswerForm,
    AssignmentForm,
    OfficePhonesForm,
    OfficeReplyForm,
    RedactionForm,
    TargetTopicForm,
    TopicAction,
    topic_choices,
)
from saanphaen.web.plans.writing.offices import office_names
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.answers import groups, reason_templates
from saanphaen.workflows.participation.opinions.answers.group_commands import (
    TopicRenamed,
    create_group_for_opinion,
    name_version,
    proposed_topic,
    rename_group,
)
from saanphaen.workflows.participation.opinions.answers.office_phones import (
    has_unconfirmed_phones,
    phones_in,
    phones_in_answer,
)
from saanphaen.workflows.participation.opinions.answers.report import answer_rows
from saanphaen.workflows.participation.opinions.classification.near_duplicates import cluster_near_group
from saanphaen.workflows.participation.opinions.errors import AnswerRefused, AnswersFinal, GroupChanged, GroupRefused
from saanphaen.workflows.participation.opinions.listing import AWAITS_ANSWER
from saanphaen.workflows.participation.opinions.masking import masked_row
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.plans.access.partner_masking import load_partner_mask
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion, OpinionGroup

GROUP_PATH: Final = f"{ROUND}/topics/<int:group_id>"
_OPINION_PATH: Final = f"{ROUND}/register/<int:opinion_id>"
_MAX_SIDEBAR_TOPICS: Final = 8
_TEXTS_PER_PAGE: Final = 20
_MAX_NEAR_DUPLICATES: Final = 3
_MAX_HISTORY_ENTRIES: Final = 20


@blueprint.get(GROUP_PATH)
@signed_in
@describe_route(_l("A topic with its opinions; also for the office that was given it"), expect.PLAN_STAFF_AND_REVIEWERS)
def group(cycle: str, unit: str, number: int, group_id: int) -> str:
    """Show the opinions of a topic above its answer."""
    with reading() as read:
        return group_page(read, load_round_page(read, cycle, unit, number, allow_assigned_office=True), group_id)


@blueprint.post(GROUP_PATH)
@signed_in
@describe_route(_l("Answer a topic; also by the office that was given it"), expect.DRAFT_EDITORS.checked)
def answer(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Answer all opinions of a topic, and redirect to the next unanswered topic."""
    with reading() as read:
        round_page = load_round_page(read, cycle, unit, number, allow_assigned_office=True)
        form = AnswerForm.from_request()
        _readable_group(read, round_page, group_id)
        if not (round_page.is_drafter or round_page.owner):
            raise NotAuthorized
        if not round_page.may_answer:
            refusal = AnswersFinal()
            form.show_refusal(refusal)
            return make_response(group_page(read, round_page, group_id, form), http_status_for_error(refusal))

    def save_answer(uow: UnitOfWork, group_answer: groups.GroupAnswer) -> int:
        round_ = round_page.round_in(uow)
        if form.renames:
            rename_group(uow, round_, group_id, form.topic, seen=form.seen_name)
        return groups.answer_group(uow, round_, group_id, group_answer, revision=TopicAction().revision)

    status = _save(round_page, form, save_answer)
    if not status and ask_about_phones(round_page, group_id):
        return redirect(round_page.url("group", group_id=group_id), 303)
    with reading() as read:
        if status:
            return make_response(group_page(read, round_page, group_id, form), status)
        if form.stay:
            return redirect(round_page.url(_page_after_answer(round_page, form), group_id=group_id), 303)
        next_topics = listing.list_topics(
            read.session, round_page.round, AWAITS_ANSWER, OpinionGroup.owner == round_page.owner, limit=1
        )
        return (
            redirect(round_page.url("group", group_id=next_topics[0].id), 303)
            if next_topics
            else redirect_to_next_step(read, round_page)
        )


@blueprint.get(_OPINION_PATH)
@signed_in
@describe_route(_l("Answer individually"), expect.DRAFT_EDITORS)
def single(cycle: str, unit: str, number: int, opinion_id: int) -> Response:
    """Show one opinion with the answer form, or redirect to its topic if it has one."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number)
        opinion = _admitted_opinion(read, round_page, opinion_id)
        if opinion.group_id:
            return redirect(round_page.url("group", group_id=opinion.group_id), 303)
        form = AnswerForm({"topic": proposed_topic(opinion.on_what)}, is_new_topic=True)
        return make_response(_single_page(read, round_page, opinion, form))


@blueprint.post(_OPINION_PATH)
@signed_in
@describe_route(_l("Answer individually"), expect.DRAFT_EDITORS.checked)
def answer_single(cycle: str, unit: str, number: int, opinion_id: int) -> Response:
    """Answer one opinion as a topic of its own, and redirect to the next opinion without a topic."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number)
        form = AnswerForm.from_request(is_new_topic=True)
        _admitted_opinion(read, round_page, opinion_id)

    def save_answer(uow: UnitOfWork, group_answer: groups.GroupAnswer) -> int:
        round_ = round_page.round_in(uow)
        return groups.answer_group(
            uow, round_, create_group_for_opinion(uow, round_, opinion_id, form.topic).id, group_answer
        )

    status = _save(round_page, form, save_answer)
    with reading() as read:
        opinion = _admitted_opinion(read, round_page, opinion_id)
        if opinion.group_id is None:
            return make_response(_single_page(read, round_page, opinion, form), status)
        group = groups.get_group(read.session, round_page.round, opinion.group_id)
        is_repeated = all(getattr(group, key) == form.initial[key] for key in form.answer_keys())
        if status and not is_repeated:
            return make_response(group_page(read, round_page, opinion.group_id, form), status)
        if ask_about_phones(round_page, group.id):
            return redirect(round_page.url("group", group_id=group.id), 303)
        if form.stay:
            return redirect(round_page.url(_page_after_answer(round_page, form), group_id=opinion.group_id), 303)
        later = (IS_ADMITTED, Opinion.group_id.is_(None), Opinion.id > opinion_id)
        next_ids = [
            next_opinion.id
            for next_opinion, _topic in listing.list_opinions(read.session, round_page.round, *later, limit=1)
        ]
        return (
            redirect(round_page.url("single", opinion_id=next_ids[0]), 303)
            if next_ids
            else redirect_to_next_step(read, round_page)
        )


def group_page(
    read: Reading,
    round_page: RoundPage,
    group_id: int,
    submitted_form: AnswerForm | None = None,
    **refused_forms: Form,
) -> str:
    """Render the page of a topic. With a `submitted_form`, also show what has changed since it was loaded."""
    session = read.session
    round_ = round_page.round
    opinion_group = _readable_group(read, round_page, group_id)
    counts = listing.count_members(session, group_id)
    shown = TopicAction()
    is_outdated = submitted_form is not None and (submitted_form.revision or shown.revision) != opinion_group.revision
    newest_seen_id = shown.newest if is_outdated else 0
    page = offset_page("page", counts.distinct_text_count, size=_TEXTS_PER_PAGE)
    unanswered_count = (
        listing.count_topics(session, round_, AWAITS_ANSWER, *round_page.readable_group_conditions)
        if round_page.may_answer
        else 0
    )
    actions = (
        ()
        if round_page.owner
        else listing.list_actions(session, round_, OpinionHistoryEntry.group_id == group_id, limit=_MAX_HISTORY_ENTRIES)
    )
    # Only the partner mask applies, so that a link that the office typed stays in its form.
    mask_names = load_partner_mask(session, round_.document.id).mask_text if round_page.owner else str
    stored = {
        "disposition": opinion_group.disposition or "",
        "reason": mask_names(opinion_group.reason),
        "passed_to": mask_names(opinion_group.passed_to),
    }
    may_assign = round_page.may_edit_round and round_.takes_opinions
    published = answer_rows(session, round_, OpinionGroup.id == group_id) if round_.consultation.published_at else []
    masked_group = masked_row(round_, opinion_group)
    forms: dict[str, Form | None] = {
        "giving": AssignmentForm(read, round_page, opinion_group) if may_assign else None,
        "merge_form": TargetTopicForm(),
        "reply_form": OfficeReplyForm({"reply": masked_group.reply}),
        "redaction_form": RedactionForm(),
        "phones_form": OfficePhonesForm(round_page, opinion_group)
        if round_page.is_drafter and phones_in_answer(opinion_group)
        else None,
    }
    return round_page.render(
        "group.html",
        lost=next((row for row in published if row.losses), None),
        published=next(iter(published), None),
        may_correct=round_page.is_drafter and bool(published),
        heading=with_due_date(topics_left(unanswered_count), round_page, open_task_of_round(read, round_page))
        if unanswered_count
        else "",
        done=round_page.progress(read),
        group=masked_group,
        counted=counts,
        lines=listing.list_group_texts(
            session, round_, group_id, after=newest_seen_id, skip=page.offset, limit=_TEXTS_PER_PAGE
        ),
        part=page,
        near=cluster_near_group(session, round_, group_id, lines=_MAX_NEAR_DUPLICATES)
        if round_page.may_edit_round
        else None,
        beside=listing.list_topics(session, round_, *round_page.readable_group_conditions, limit=_MAX_SIDEBAR_TOPICS),
        form=submitted_form or AnswerForm(stored),
        seen_name=(submitted_form.seen_name if submitted_form and submitted_form.renames else None)
        or name_version(opinion_group),
        is_overtaken=is_outdated,
        seen=newest_seen_id,
        joined=counts.opinions - shown.size,
        history_entries=actions,
        names=directory().names_of(session, {action.actor for action in actions} | {opinion_group.answered_by or ""}),
        owner=directory().group_title(session, opinion_group.owner) if opinion_group.owner else "",
        choices=topic_choices(read, round_page) if round_page.may_edit_round else [],
        **(forms | refused_forms),
        **_form_suggestions(read, round_page),
    )


def ask_about_phones(round_page: RoundPage, group_id: int) -> bool:
    """Ask a drafter to confirm the phone numbers of a saved answer. Return whether there are any to ask about."""
    with current_or_new_reading() as read:
        if not (
            round_page.is_drafter and has_unconfirmed_phones(groups.get_group(read.session, round_page.round, group_id))
        ):
            return False
    flash(_("A phone number in this answer is masked. If it is an office's, tick it below."), "due")
    return True


def _page_after_answer(round_page: RoundPage, form: AnswerForm) -> str:
    return "effect" if round_page.is_drafter and form.initial["disposition"] in ACCEPTING_DISPOSITIONS else "group"


def _single_page(read: Reading, round_page: RoundPage, opinion: Opinion, form: AnswerForm) -> str:
    return round_page.render("single.html", opinion=opinion, form=form, **_form_suggestions(read, round_page))


def _form_suggestions(read: Reading, round_page: RoundPage) -> dict[str, object]:
    """Return the templates and offices that the answer form suggests. Only drafters get the unit's templates."""
    custom_templates = (
        reason_templates.unit_templates(read.session, round_page.round) if round_page.may_edit_round else []
    )
    offices = office_names(read, round_page.round.document.unit) if round_page.may_answer else []
    return {
        "templates": {**dict.fromkeys(custom_templates, ""), **reason_templates.BUILT_IN_TEMPLATES},
        "offices": offices,
    }


def _save(
    round_page: RoundPage, form: AnswerForm, save_answer: Callable[[UnitOfWork, groups.GroupAnswer], int]
) -> int | None:
    """Save an answer and return None, or return the HTTP status with which to show the form again."""
    # The user only inserted a template for the reason, so show the form again.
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
    except (AnswerRefused, GroupRefused, reason_templates.OnlyATemplate) as error:
        form.show_refusal(error)
        return 422
    flash(_("The answer is saved. Opinions covered: %(count)s.", count=f"{opinion_count:,}"), "done")
    if not round_page.owner:  # A partner must not learn whether a name is on record.
        with reading() as read:
            find = load_partner_mask(read.session, round_page.round.document.id).find_personal_data
            # `ask_about_phones` deals with the phone numbers in the reason.
            phones = phones_in(form.reason)
            if find(form.topic) or any(piece not in phones for piece in find(form.reason)):
                flash(
                    _("The public will not see the name or number in that answer."),
                    # the warning style
                    "due",
                )
    return None


def _readable_group(read: Reading, round_page: RoundPage, group_id: int) -> OpinionGroup:
    opinion_group = groups.get_group(read.session, round_page.round, group_id)
    if round_page.owner and opinion_group.owner != round_page.owner:
        raise PlanNotFound(f"Expected a group {group_id} of this office, but it has no such group.")
    return opinion_group


def _admitted_opinion(read: Reading, round_page: RoundPage, opinion_id: int) -> Opinion:
    for opinion, _topic in listing.list_opinions(
        read.session, round_page.round, IS_ADMITTED, Opinion.id == opinion_id, limit=1
    ):
        return opinion
    raise PlanNotFound(f"Expected an opinion {opinion_id} to answer in {round_page.round.key}, but there is none.")
