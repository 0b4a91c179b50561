"""The task page's panels about a plan, with the current form variables and the names of task subjects.

A panel function returns a `Contribution`, which is a template with its context, or None if it does not apply. `details`
names the detail views of the task page to which it contributes. Live variables are recalculated whenever a form is
shown, and `QUESTIONS` among them are confirmations that the form asks for particular answers.

An edition is a version of a plan. Opinions come from its public consultation, and remarks from its reviewers. An
addendum is a province's late input to its cluster's plan.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.task_forms import Option
from saanphaen.web.core.task_forms.checks import QUESTIONS, field_warning
from saanphaen.web.core.task_forms.duplicate_rows import ON_RECORD, duplicate_text_rule
from saanphaen.web.core.task_forms.translation import translated_option
from saanphaen.web.core.task_panels.registry import Panels, TaskSubject
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.correction_notes.template_globals import public_plan_corrections, signature_corrections
from saanphaen.web.plans.panels.asked_offices import (
    asked_offices_panel,
    outstanding_offices_panel,
    passed_deadline_panel,
)
from saanphaen.web.plans.panels.consultation_opinions import opinions_for_reader
from saanphaen.web.plans.panels.late_inputs import accepted_inputs_panel, addendum_sender
from saanphaen.web.plans.panels.remarks import remarks_slots
from saanphaen.web.plans.panels.review_dossiers import deciding_body
from saanphaen.web.plans.plan_page.edition_panel import EditionPanel, build_edition_panel
from saanphaen.web.plans.plan_page.forecast import safe_date_of
from saanphaen.web.plans.plan_page.page import PlanView, visible_document
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.participation.opinions.rounds import find_round_of_instance
from saanphaen.workflows.plans.access.visibility import seen_plans
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS, BEFORE
from saanphaen.workflows.plans.consultation.unamended_drafts import find_unamended_editions
from saanphaen.workflows.plans.data_requests.inputs import is_signed
from saanphaen.workflows.plans.editions.lifecycle import (
    find_document,
    get_document,
    newest_draft_number,
    planner_group_of,
)
from saanphaen.workflows.plans.editions.required_files import (
    AMEND_DRAFT_STEP,
    GIVE_OPINION_STEP,
    HOLD_MEETING_STEP,
    PLAN_MEETING_STEP,
    SENDING_STEPS,
    SendingStep,
)
from saanphaen.workflows.plans.editions.resubmission import unsubmitted_file_names
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.custom_steps import is_sent_back
from saanphaen.workflows.plans.handover.seal_on_send import find_pending_return, has_newer_draft, last_submitted_number
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.queries import SubjectName, edition_choices, file_choices, subjects
from saanphaen.workflows.plans.queries.consultation_opinions import list_round_opinions
from saanphaen.workflows.plans.queries.letters import read_invitation_details
from saanphaen.workflows.plans.queries.registers import inputs_to
from saanphaen.workflows.plans.review.national_review import list_intake_statuses
from saanphaen.workflows.plans.review.remark_answers import remarks_to_answer
from saanphaen.workflows.plans.rules.correction_notes import corrected_keys
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP, ANSWER_REJECTION_STEP
from saanphaen.workflows.plans.schedule.cycles import find_cycle
from saanphaen.workflows.plans.states import FileRole, InputState
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS

_MAX_WRITTEN_OPINIONS: Final = 1000  # twice the rows that an office's form takes


def register(panels: Panels) -> None:
    """Register the panels, form options and form variables of plans."""
    panels.add_subjects(name_subjects)
    panels.add_reference(
        "edition", lambda read, task: [translated_option(option) for option in _options(edition_choices, read, task)]
    )
    panels.add_reference("file", _files_to_choose)
    panels.add_proposal("edition", propose_edition)
    panels.add_live_variables(NATIONAL_REVIEW_PROCESS, "close_intake", _intake_variables)
    panels.add_live_variables("cluster-plan", "settle_addendum", _addendum_variables)
    panels.add_live_variables("cluster-plan", "consolidate", _missing_input_variables)
    panels.add_live_variables(*HOLD_MEETING_STEP, _online_opinion_variables)
    panels.add_live_variables(*AMEND_DRAFT_STEP, _unamended_questions)
    panels.add_live_variables(PLAN_MEETING_STEP.process_id, PLAN_MEETING_STEP.element_id, _newer_draft_question)
    for step in SENDING_STEPS:
        panels.add_live_variables(step.process_id, step.element_id, _remark_variables)
    for process_id in ("provincial-plan", "cluster-plan", "action-plan"):
        panels.add_live_variables(process_id, ANSWER_POSTPONEMENT_STEP, _answer_variables)
        panels.add_live_variables(process_id, ANSWER_REJECTION_STEP, _answer_variables)
    panels.contribute(draft_link_panel, order=1, details=[])
    panels.contribute(opinion_answers_panel, order=1, details=["remarks"])
    panels.contribute(task_edition_panel, order=3, details=["documents", "proof"])
    panels.contribute(corrections_panel, order=4, details=[])
    panels.contribute(return_reason_panel, order=5, details=[])
    panels.contribute(returned_invitation_panel, order=6, details=[])
    panels.contribute(accepted_opinions_panel, order=6, details=["remarks"])
    panels.contribute(advance_opinions_panel, order=6, details=["remarks"])
    panels.contribute(late_inputs_panel, order=6, details=["documents"])
    panels.contribute(passed_deadline_panel, order=6, details=[])
    panels.contribute(asked_offices_panel, order=7, details=["documents"])
    panels.contribute(outstanding_offices_panel, order=7, details=[])
    panels.contribute(provincial_inputs_panel, order=8, details=["documents"])
    panels.contribute(plan_status_panel, order=10, details=["diagram"])
    panels.contribute(documents_panel, order=20, details=["documents"])
    panels.contribute(remarks_slots, order=30, details=["remarks"])
    panels.contribute(safe_date_panel, order=40, details=["about"])


def _files_to_choose(read: Reading, task: Task) -> Sequence[Option]:
    return _options(partial(file_choices, capacity=current_user.actor.capacity), read, task)


def _intake_variables(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the current status of each plan, which changes while the intake task is open."""
    cycle = find_cycle(read.session, task.business_key or "")
    return {"awaited": list_intake_statuses(read.session, cycle)} if cycle is not None else {}


def _online_opinion_variables(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the opinions received so far, so that the minutes do not repeat them."""
    round_ = find_round_of_instance(read.session, task.instance_id)
    sent_before_meeting = Opinion.channel == BEFORE
    opinions = (
        list_round_opinions(read.session, round_.id, {}, sent_before_meeting, limit=_MAX_WRITTEN_OPINIONS, masked=False)
        if round_
        else ()
    )
    speaker_by_text = {opinion.text: opinion.speaker for opinion in opinions}
    return {ON_RECORD: [duplicate_text_rule("opinions", "text", speaker_by_text)]}


def _unamended_questions(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the question about each edition in which the accepted opinions have changed nothing."""
    warning = _(
        "Opinions were accepted, but the draft in this edition is unchanged. Should it go to the committee as it is?"
    )
    document = find_document(read.session, task.business_key or "")
    numbers = [
        number
        for number in find_unamended_editions(read.session, task.instance_id)
        # With a newer draft, the form requires a reason instead.
        if document is not None and not has_newer_draft(read.session, document, number)
    ]
    return {QUESTIONS: [field_warning("edition", warning, edition=str(number)) for number in numbers]}


def _newer_draft_question(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the confirmation for consulting on the last submitted edition although a newer draft exists.

    Choosing any other edition over the draft requires a reason instead.
    """
    document = find_document(read.session, task.business_key or "")
    number = last_submitted_number(read.session, document) if document is not None else None
    if document is None or not has_newer_draft(read.session, document, number):
        return {}
    warning = _(
        "The newer draft, edition %(newer)s, would not be used. Should the meeting consider edition %(number)s?",
        newer=newest_draft_number(read.session, document),
        number=number,
    )
    return {QUESTIONS: [field_warning("edition", warning, edition=str(number))]}


def _remark_variables(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the remarks that an edition still has to answer."""
    is_postponed = task.element_id == ANSWER_POSTPONEMENT_STEP
    return {"open_remarks": remarks_to_answer(read.session, task.business_key or "", before_meeting=is_postponed)}


def _missing_input_variables(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the provinces whose input is still missing. A late input counts only once it is accepted."""
    cluster = find_document(read.session, task.business_key or "")
    if cluster is None:
        return {}
    rows = inputs_to(read.session, cluster)
    listed = {row.province for row in rows if row.state in {InputState.RECEIVED, InputState.ACCEPTED}}
    names = {row.province: row.name for row in rows if row.received_at is None}
    for row in rows:
        if row.state == InputState.ADDENDUM:
            names[row.province] = _("%(name)s (missed the cut-off; later input awaits a decision)", name=row.name)
        elif row.state == InputState.CARRIED_OVER:
            names[row.province] = _(
                "%(name)s (missed the cut-off; later input is kept for another edition)", name=row.name
            )
    return {"missing": [{"unit": unit, "name": name} for unit, name in names.items() if unit not in listed]}


def _answer_variables(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the remarks of a postponement, and the question about files that would not go with an answer."""
    document = find_document(read.session, task.business_key or "")
    names = ", ".join(unsubmitted_file_names(read.session, document)) if document is not None else ""
    warning = _(
        "The body will not see %(names)s: a draft edition is not sent with your answer. Add the files it should read "
        "as other attachments.",
        names=names,
    )
    if task.element_id == ANSWER_REJECTION_STEP:
        return {QUESTIONS: [field_warning("comment", warning, outcome=DecisionOutcome.OBJECT.value)] if names else []}
    questions = [field_warning(key, warning) for key in ("comment", "remark_answers")]  # the form shows one of them
    return {**_remark_variables(read, task), QUESTIONS: questions if names else []}


def _addendum_variables(read: Reading, task: Task) -> Mapping[str, object]:
    """Return whether the cluster has signed in the meantime, because a late input may wait for days."""
    cluster = find_document(read.session, task.business_key or "")
    if cluster is None:
        return {}
    return {"cluster_input": {**mapping(task.variables.get("cluster_input")), "signed": is_signed(cluster)}}


def name_subjects(read: Reading, keys: Sequence[str], /, *, linked: bool) -> Mapping[str, TaskSubject]:
    """Return the titles of plans and cycles, with links to the pages that the user may see."""
    names = {
        key: replace(name, title=translated(name.title), unit=translated(name.unit))
        for key, name in subjects(read.session, keys).items()
    }
    if not linked:
        return {key: TaskSubject(name.title, name.unit) for key, name in names.items()}
    visible_keys = seen_plans(read.session, user_visibility(), [key for key, name in names.items() if name.plan_key])
    return {key: _subject_with_links(name, visible_keys) for key, name in names.items()}


def propose_edition(read: Reading, task: Task) -> str | None:
    """Propose the newest draft to the plan's drafters. After a return, propose nothing until there is one."""
    document = find_document(read.session, task.business_key) if task.business_key else None
    if document is None or planner_group_of(document) not in task.candidate_groups:
        return None
    if SendingStep(task.process_id, task.element_id) == PLAN_MEETING_STEP:
        return None  # The edition submitted for consultation stays selected until the user chooses another.
    newest = newest_draft_number(read.session, document)
    if newest is not None:
        return str(newest)
    is_returned = find_pending_return(read.session, document) is not None or is_sent_back(read.session, document)
    return "" if is_returned else None


def task_edition_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the edition on which a task decides or has decided."""
    view = _plan_view(read, task)
    decided = _task_edition(read, task, view) if view is not None else None
    if decided is None:
        return None
    context = {"view": view, "decided": decided, "has_dossier": bool(deciding_body(task))}
    title = _("The edition of this task: edition %(number)s", number=decided.number)
    return Contribution("plans/slots/decided.html", context, str(title))


def corrections_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the notes on the invitation that a task answers, or on the signed plan that it reviews."""
    is_invitee = (task.process_id, task.element_id) == GIVE_OPINION_STEP
    is_reviewer = task.process_id == NATIONAL_REVIEW_PROCESS and task.ended_at is None
    view = _plan_view(read, task) if is_reviewer else None
    if not (is_invitee or view) or not any(corrected_keys(read.session).values()):
        return None
    if view is None:
        invitation = read_invitation_details(read, task.instance_id)
        texts = signature_corrections(invitation.signing_task_id)
    else:
        texts = public_plan_corrections(get_document(read.session, view.page.summary.plan_key))
    return Contribution("plans/slots/corrections.html", {"texts": texts}) if texts else None


def return_reason_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that shows the drafters why their plan was returned."""
    view = _plan_view(read, task)
    if view is None or not view.may_draft or view.page.returned is None or task.element_id == ANSWER_REJECTION_STEP:
        return None
    return Contribution("plans/slots/returned.html", {"view": view})


def returned_invitation_panel(_read: Reading, task: Task) -> Contribution | None:
    """Return the panel that shows, in the task that plans the meeting, why the invitation was returned."""
    signer_decision = mapping(task.variables.get("invitation"))
    if (
        SendingStep(task.process_id, task.element_id) != PLAN_MEETING_STEP
        or signer_decision.get("outcome") != DecisionOutcome.RETURN
    ):
        return None
    title = str(_("The signer returned the invitation"))
    return Contribution("plans/slots/invitation.html", {"reason": text(signer_decision, "comment")}, title)


def accepted_opinions_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the accepted opinions, in the task that incorporates them into the draft."""
    is_amending = SendingStep(task.process_id, task.element_id) == AMEND_DRAFT_STEP
    view = _plan_view(read, task) if is_amending else None
    rounds = (
        [round_ for round_ in view.page.consultations if round_.opened_at <= task.created_at]
        if view is not None
        else []
    )
    count = sum(rounds[-1].answers.get(disposition, 0) for disposition in ACCEPTING_DISPOSITIONS) if rounds else 0
    if view is None or not count:
        return None
    opinions: Sequence[object] = [
        opinion for opinion in rounds[-1].opinions if opinion.disposition in ACCEPTING_DISPOSITIONS
    ]
    if view.may_draft:
        accepted = (Opinion.consultation_id == rounds[-1].id, Opinion.disposition.in_(ACCEPTING_DISPOSITIONS))
        first_of_each_group = select(func.min(Opinion.id)).where(*accepted).group_by(Opinion.group_id).correlate(None)
        opinions = list_round_opinions(read.session, rounds[-1].id, {}, Opinion.id.in_(first_of_each_group))
    title = str(_("Accepted opinions to incorporate (%(count)s)", count=count))
    context = {"view": view, "opinions": opinions, "is_sample": len(opinions) < count, "code": "accepted"}
    return Contribution("plans/slots/answered.html", context, title)


def draft_link_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that links to the draft's content, in the task in which an office gives its opinion."""
    view = _plan_view(read, task) if (task.process_id, task.element_id) == GIVE_OPINION_STEP else None
    decided = _task_edition(read, task, view) if view is not None and task.ended_at is None else None
    files = decided.edition.files if decided is not None and decided.edition is not None else ()
    content = next((file for file in files if file.role == FileRole.CONTENT), None)
    if content is None:
        return None
    url = url_for("plans.content.show", **plan_url_arguments(task.business_key or ""), file_id=content.id)
    title = str(_("Read the draft: its chapters and projects"))
    return Contribution("plans/slots/draft.html", {"address": url}, title)


def opinion_answers_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the answers to an invited office's opinions, in that office's finished task."""
    view = (
        _plan_view(read, task)
        if (task.process_id, task.element_id) == GIVE_OPINION_STEP and task.ended_at is not None
        else None
    )
    rounds = (
        [round_ for round_ in view.page.consultations if round_.instance_id == task.instance_id]
        if view is not None
        else []
    )
    if not rounds:
        return None
    from_this_office = Opinion.speaker.in_(
        [name for name, office in rounds[-1].offices.items() if office in task.candidate_groups]
    )
    document = get_document(read.session, task.business_key or "")
    office_opinions = opinions_for_reader(read, document, rounds[-1], from_this_office, limit=_MAX_WRITTEN_OPINIONS)
    opinions = [opinion for opinion in office_opinions if opinion.disposition and opinion.office]
    if not opinions:
        return None
    title = str(_("Answers to the opinions (%(count)s)", count=len(opinions)))
    context = {"view": view, "opinions": opinions, "code": "answered", "is_sample": False}
    return Contribution("plans/slots/answered.html", context, title)


def advance_opinions_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the opinions sent before the meeting, so that the minutes do not repeat them."""
    view = (
        _plan_view(read, task)
        if (task.process_id, task.element_id) == HOLD_MEETING_STEP and task.ended_at is None
        else None
    )
    rounds = (
        [round_ for round_ in view.page.consultations if round_.instance_id == task.instance_id]
        if view is not None
        else []
    )
    opinions = rounds[-1].opinions if rounds else ()
    if not opinions:
        return None
    # `spoken` is the total, whereas `opinions` is only the first page.
    title = str(_("Opinions that were already sent online (%(count)s)", count=rounds[-1].spoken))
    return Contribution(
        "plans/slots/written.html", {"opinions": opinions, "is_sample": len(opinions) < rounds[-1].spoken}, title
    )


def late_inputs_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with a cluster's accepted late inputs, for its drafters and reviewers."""
    view = _plan_view(read, task)
    if view is None or not view.page.inputs:
        return None
    return accepted_inputs_panel(
        read, task, view.page, editions_for_task(read.session, task).get(view.page.summary.plan_key)
    )


def plan_status_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the plan's status."""
    view = _plan_view(read, task)
    if view is None:
        return None
    return Contribution("plans/slots/standing.html", {"view": view}, str(_("Plan status")))


def safe_date_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the last day on which an open task can end without the plan missing a deadline."""
    safe = safe_date_of(read, task) if task.ended_at is None and _plan_view(read, task) is not None else None
    return Contribution("plans/slots/safe_date.html", {"safe": safe, "today": day_of(read.now)}) if safe else None


def provincial_inputs_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the member provinces' inputs, which every task of a cluster shows."""
    view = _plan_view(read, task)
    if view is None or not (view.page.inputs or view.page.kept_inputs):
        return None
    inputs = view.page.inputs
    carried_over = view.page.kept_inputs
    if task.element_id == "settle_addendum":
        inputs = tuple(row for row in inputs if row.province == addendum_sender(task))
        carried_over = ()
    # In these tasks, the inputs are the main subject.
    is_subject = task.element_id in {"settle_addendum", "close_gathering", "consolidate", "decide_review"}
    context = {"inputs": inputs, "kept": carried_over, "is_subject": is_subject}
    return Contribution("plans/slots/inputs.html", context, str(_("Provincial input")))


def documents_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with editions, files and the drafters' upload. Reviewers see only the other editions."""
    view = _plan_view(read, task)
    if view is None:
        return None
    if (decided := _task_edition(read, task, view)) is not None:
        others = Contribution("plans/slots/others.html", {"view": view, "decided": decided}, str(_("Other editions")))
        return others if decided.other_editions else None
    context = {
        "view": view,
        "limit": composition().settings.upload_limit,
        "is_writing": (task.process_id, task.element_id) in SENDING_STEPS,
        "back": url_for("tasks.show", task_id=task.id, detail="documents"),
    }
    return Contribution("plans/slots/documents.html", context, str(_("Editions and files")))


def _task_edition(read: Reading, task: Task, view: PlanView) -> EditionPanel | None:
    number = editions_for_task(read.session, task).get(view.page.summary.plan_key)
    return build_edition_panel(view.page, task, number) if number is not None else None


def _plan_view(read: Reading, task: Task) -> PlanView | None:
    """Return the view of a task's plan if the user can see it. All panels of a page share one view."""
    key = _plan_key_of(read, task)
    return _load_plan_view(read.session, read, key) if key else None


@once_per_reading
def _load_plan_view(_session: Session, read: Reading, plan_key: str) -> PlanView | None:
    try:
        return PlanView(read, current_user, visible_document(read, current_user, plan_key))
    except PlanNotFound:
        return None


def _plan_key_of(read: Reading, task: Task) -> str:
    """Return the key of the task's plan or, in national review, of the only plan that the task concerns."""
    if task.business_key and find_document(read.session, task.business_key) is not None:
        return task.business_key
    editions = editions_for_task(read.session, task)
    return text(mapping(task.variables.get("plan")), "plan_key") or (next(iter(editions)) if len(editions) == 1 else "")


def _options(
    choices: Callable[[Session, str], Sequence[tuple[int, str]]], read: Reading, task: Task
) -> Sequence[Option]:
    key = _plan_key_of(read, task)
    return [Option(label, number) for number, label in choices(read.session, key)] if key else []


def _subject_with_links(name: SubjectName, visible_keys: Collection[str]) -> TaskSubject:
    if not name.plan_key:
        return TaskSubject(name.title, name.unit, url_for("cycles.cycle", code=name.cycle))
    if name.plan_key not in visible_keys:
        return TaskSubject(name.title, name.unit)
    page = partial(url_for, "plans.plan", cycle=name.cycle, unit=name.plan_key.removeprefix(f"{name.cycle}/"))
    return TaskSubject(name.title, name.unit, page(), page(tab="history"))
