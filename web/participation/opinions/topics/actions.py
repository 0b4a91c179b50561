"""The actions on a topic other than answering: rename, redact, merge, remove, assign and reply.

A topic is a group of opinions that share one answer. Forms send its `revision`, so that a colleague's concurrent change
is detected.
"""

from __future__ import annotations

from flask import flash, make_response, redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.forms.confirmations import confirm_edit, confirm_outcome
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.web.participation.opinions.blueprint import blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing
from saanphaen.web.participation.opinions.topics.answers import GROUP_PATH, ask_about_phones, group_page
from saanphaen.web.participation.opinions.topics.forms import (
    AnswerForm,
    AssignmentForm,
    OfficePhonesForm,
    OfficeReplyForm,
    RedactionForm,
    TargetTopicForm,
    TopicAction,
    UnfinishedAnswer,
    flash_moved_opinions,
)
from saanphaen.workflows.participation.opinions.answers import (
    agency_tasks,
    group_commands,
    groups,
    office_phones,
    redaction,
)
from saanphaen.workflows.participation.opinions.errors import GroupRefused
from saanphaen.workflows.plans.models import Opinion


@blueprint.post(f"{GROUP_PATH}/name")
@signed_in
@describe_route(_l("Rename the topic"), expect.DRAFT_EDITORS.checked)
def rename(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Rename a topic."""
    round_page = _load_editable_round(cycle, unit, number)
    form = AnswerForm.from_request()
    name = UnfinishedAnswer().topic
    try:
        is_changed = transact(
            lambda uow: group_commands.rename_group(uow, round_page.round_in(uow), group_id, name, seen=form.seen_name)
        )
    except group_commands.TopicRenamed as conflict:
        form.show_other_name(conflict.name)
        with reading() as read:
            return make_response(group_page(read, round_page, group_id, form), 409)
    except GroupRefused as error:
        form.show_refusal(error)
        with reading() as read:
            return make_response(group_page(read, round_page, group_id, form), 422)
    confirm_edit(is_changed, _("The topic has been renamed."))
    return return_with_unsaved_answer(round_page, group_id, is_renamed=True)


@blueprint.post(f"{GROUP_PATH}/strike")
@signed_in
@describe_route(_l("Redact personal data"), expect.PLAN_DRAFTERS.checked)
def strike(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Redact personal data in an answer, even if it is published."""
    round_page = _load_editable_round(cycle, unit, number, or_ended=True)
    form = RedactionForm()
    if not form.submit(lambda uow: redaction.redact_phrase(uow, round_page.round_in(uow), group_id, form.words)):
        return _show_refused(round_page, group_id, "redaction_form", form)
    flash(_("The words have been redacted. Public pages will update within a minute."), "done")
    return _redirect_to_group(round_page, group_id)


@blueprint.post(f"{GROUP_PATH}/out")
@signed_in
@describe_route(_l("Remove opinions from a topic"), expect.DRAFT_EDITORS)
def take_out(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Remove the opinions with a particular text from a topic."""
    round_page = _load_editable_round(cycle, unit, number)
    conditions = (Opinion.group_id == group_id, Opinion.digest == TopicAction().same)
    flash_moved_opinions(
        transact(lambda uow: groups.move_to_group(uow, round_page.round_in(uow), None, *conditions)), None
    )
    return return_with_unsaved_answer(round_page, group_id)


@blueprint.post(f"{GROUP_PATH}/merge")
@signed_in
@describe_route(_l("Merge into another topic"), expect.DRAFT_EDITORS.checked)
def merge(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Merge a topic into another."""
    round_page = _load_editable_round(cycle, unit, number)
    form = TargetTopicForm()

    def merge_groups(uow: UnitOfWork) -> tuple[int, int, str, bool]:
        round_ = round_page.round_in(uow)
        target = form.group_in(uow, round_)
        moved = group_commands.dissolve_group(uow, round_, group_id, into=target.id, revision=TopicAction().revision)
        return moved, target.id, target.topic, target.disposition is not None

    if not (saved := form.submit(merge_groups)):
        return _show_refused(round_page, group_id, "merge_form", form)
    moved, target_id, topic, is_answered = saved.result
    _confirm_dissolved(moved, topic, is_answered=is_answered)
    return _redirect_to_group(round_page, target_id)


@blueprint.post(f"{GROUP_PATH}/remove")
@signed_in
@describe_route(_l("Remove the topic"), expect.DRAFT_EDITORS)
def remove(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Remove a topic; its opinions stay."""
    round_page = _load_editable_round(cycle, unit, number)
    revision = TopicAction().revision
    moved = transact(
        lambda uow: group_commands.dissolve_group(uow, round_page.round_in(uow), group_id, into=None, revision=revision)
    )
    _confirm_dissolved(moved, None)
    return redirect(round_page.url("desk"), 303)


@blueprint.post(f"{GROUP_PATH}/office")
@signed_in
@describe_route(_l("Assign to an office"), expect.DRAFT_EDITORS.checked)
def give(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Assign a topic to an office to answer."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number)
        form = AssignmentForm(read, round_page, groups.get_group(read.session, round_page.round, group_id))

    def assign(uow: UnitOfWork) -> bool:
        return agency_tasks.assign_group(
            uow, round_page.round_in(uow), group_id, position=form.position, due=form.due, request=form.note
        )

    if not (saved := form.submit(assign)):
        return _show_refused(round_page, group_id, "giving", form)
    confirm_outcome(saved.result, _("The office has this topic in its task now."))
    return _redirect_to_group(round_page, group_id)


@blueprint.post(f"{GROUP_PATH}/back")
@signed_in
@describe_route(_l("Withdraw the topic's assignment"), expect.DRAFT_EDITORS)
def unassign(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Withdraw a topic's assignment to an office."""
    round_page = _load_editable_round(cycle, unit, number)
    is_withdrawn = transact(
        lambda uow: agency_tasks.unassign_group(
            uow, round_page.round_in(uow), group_id, position=TopicAction().position
        )
    )
    confirm_outcome(is_withdrawn, _("The topic is with the plan's writers again."))
    return _redirect_to_group(round_page, group_id)


@blueprint.post(f"{GROUP_PATH}/reply")
@signed_in
@describe_route(_l("Save the reply"), expect.PLAN_DRAFTERS)
def reply(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Record the reply of the office to which a topic was forwarded."""
    round_page = _load_editable_round(cycle, unit, number, or_ended=True)
    form = OfficeReplyForm()
    revision = TopicAction().revision
    saved = form.submit(
        lambda uow: group_commands.record_reply(uow, round_page.round_in(uow), group_id, form.reply, revision=revision)
    )
    if not saved:
        return _show_refused(round_page, group_id, "reply_form", form)
    confirm_edit(saved.result, _("The office's reply is saved."))
    ask_about_phones(round_page, group_id)
    return _redirect_to_group(round_page, group_id)


@blueprint.post(f"{GROUP_PATH}/phones")
@signed_in
@describe_route(_l("Confirm the office's numbers"), expect.PLAN_DRAFTERS)
def confirm_phones(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Confirm which phone numbers in an answer are an office's, even if it is published."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
        form = OfficePhonesForm(round_page, groups.get_group(read.session, round_page.round, group_id))
    saved = form.submit(
        lambda uow: office_phones.confirm_office_phones(uow, round_page.round_in(uow), group_id, form.office_phones)
    )
    if not saved:
        return _show_refused(round_page, group_id, "phones_form", form)
    confirm_edit(saved.result, _("Only the ticked numbers are shown with the answer."))
    return _redirect_to_group(round_page, group_id)


def _load_editable_round(cycle: str, unit: str, number: int, *, or_ended: bool = False) -> RoundPage:
    with reading() as read:
        return load_round_for_editing(read, cycle, unit, number, allow_ended=or_ended)


def return_with_unsaved_answer(
    round_page: RoundPage, group_id: int, revision: int | None = None, *, is_renamed: bool = False
) -> Response:
    """Return to a topic's page, keeping the answer that the user is typing.

    `revision` is the topic's new revision if the user's own action has changed it.
    """
    if not (form := AnswerForm.from_request()).initial["reason"]:
        return _redirect_to_group(round_page, group_id)
    form.revision = revision
    form.seen_name = None if is_renamed else form.seen_name
    with reading() as read:
        return make_response(group_page(read, round_page, group_id, form))


def _confirm_dissolved(moved: int, topic: str | None, *, is_answered: bool = False) -> None:
    if moved:
        flash_moved_opinions(moved, topic, is_answered=is_answered)
    else:
        flash(_("The topic is removed. It had no opinions."), "done")


def _redirect_to_group(round_page: RoundPage, group_id: int) -> Response:
    return redirect(round_page.url("group", group_id=group_id), 303)


def _show_refused(round_page: RoundPage, group_id: int, name: str, form: Form) -> Response:
    """Show a topic's page with a refused form, which the template knows as `name`."""
    with reading() as read:
        return make_response(group_page(read, round_page, group_id, None, **{name: form}), form.status)
