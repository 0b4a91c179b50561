"""Assembles and renders the page of a plan for one user.

`PlanPage` holds the plan's data, and `PlanView` filters it for the user's capacity, which is the position in which they
work. A wait is a step that the plan is waiting for. An observation is a reviewing body's remark, and a sending is the
record that an edition was submitted to the next step.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from math import inf

from flask import render_template
from flask_login import current_user
from sqlalchemy.orm import Session

from saanphaen.engine import Task, TaskFilter
from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.display.acting_orders import substitution_notes
from saanphaen.web.core.display.signers import build_signature_block
from saanphaen.web.core.display.stages import STAGE_LABELS
from saanphaen.web.core.http.uploads import UploadOptions
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions.partner_masking import hides_opinion_author, mask_for_partner
from saanphaen.web.core.permissions.visibility import visibility_of_user
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.web.plans.plan_page.analysis_results import read_analysis_results
from saanphaen.web.plans.plan_page.default_file_kind import default_file_role
from saanphaen.web.plans.plan_page.edition_panel import sendings_with_missing_files, was_signature_skipped
from saanphaen.web.plans.plan_page.forecast import forecast_template_values
from saanphaen.web.plans.plan_page.history import build_plan_history
from saanphaen.web.plans.plan_page.incidents import stuck_notice
from saanphaen.web.plans.plan_page.instance_history import read_instance_events
from saanphaen.web.plans.plan_page.next_action import next_action
from saanphaen.web.plans.plan_page.overview import (
    committee_meeting_on,
    edition_values,
    unnumbered_letters,
)
from saanphaen.web.plans.plan_page.process_instances import list_plan_instances, repair_url, select_instance
from saanphaen.web.plans.plan_page.rejections import open_objection, read_step_answers
from saanphaen.web.plans.plan_page.shown_version import named_version
from saanphaen.web.plans.plan_page.status import (
    Wait,
    WaitContext,
    describe_plan_status,
    external_waits,
    headline_waits,
    plan_status_label,
    sort_waits_by_urgency,
    waits_of,
)
from saanphaen.web.plans.plan_page.submitted_edition import UnsentDraftNotice, unsent_draft_notice
from saanphaen.web.plans.plan_page.tabs import PlanPagePart, plan_page_parts
from saanphaen.web.plans.plan_page.vacant_positions import build_vacancy_notice
from saanphaen.web.plans.plan_page.whole_process import plan_process_map
from saanphaen.web.plans.plan_page.withdrawal_history import cancellation_events, content_withdrawal_events
from saanphaen.web.processes.tasks.assignees import (
    describe_awaited_position,
    describe_candidate_positions,
    prefetch_positions,
)
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.form_values import number
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.organization.authority import is_head_of
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.access.visibility import sees_document
from saanphaen.workflows.plans.data_requests.agency_files import list_sent_files
from saanphaen.workflows.plans.documents.official_letters.facts import printed_number
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.editions.lifecycle import get_document, includes_planner_group
from saanphaen.workflows.plans.editions.required_files import ACTION_PLAN_RESOLUTION_STEP, UNIT_DECISION_STEPS
from saanphaen.workflows.plans.editions.resubmission import is_answering_national_decision
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.file_copies import edition_in_force
from saanphaen.workflows.plans.handover.shown_edition import ShownVersion, choose_version
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.queries import DueView, PlanPage, PlanSubmission, RemarkView, list_plan_submissions
from saanphaen.workflows.plans.queries.cycle import calendar_of
from saanphaen.workflows.plans.queries.path import StageState
from saanphaen.workflows.plans.queries.phases import Phase, phases_of
from saanphaen.workflows.plans.queries.reader_view import filter_page_for_reader
from saanphaen.workflows.plans.queries.registers import EditionView, SendingView, input_from
from saanphaen.workflows.plans.queries.review.circulars import circulars_to
from saanphaen.workflows.plans.queries.review.custom_step_results import custom_step_results_of
from saanphaen.workflows.plans.queries.rounds import RoundView
from saanphaen.workflows.plans.review.answering_editions import find_answering_editions
from saanphaen.workflows.plans.states import (
    FINAL_STATES,
    PAST_DRAFTING_STATES,
    DocumentState,
    EditionState,
    FileRole,
    RemarkState,
    StepState,
)
from saanphaen.workflows.plans.tracking.main_line import side_task_ids

ALL_PARTS_TAB = "all"
"""The tab that shows every part one below the other, for printing."""

CONTENT_TABS = ("chapters", "projects")
"""The tabs that lead to the content of an edition."""

EVIDENCE = "proof"
"""The fold of the Documents tab that lists the hashes."""

_HEADS = frozenset({"governor", "deputy_governor", "cluster_head"})
MAX_TASKS = 200
MAX_HISTORY_EVENTS = 200


class PlanQuery(Query):
    """The tab of a plan's page, the fold that is open, and the process instance whose diagram it shows."""

    tab = Code()
    fold = Code(name="open")
    instance_id = Code(name="instance")


@dataclass(frozen=True, slots=True)
class PendingDecision:
    """An edition that awaits a decision in the plan's own unit, with the step and the person who decides."""

    edition: int
    step: str
    decider_name: str


class PlanView:
    """Everything that the templates show of a plan to one user. Each part is read at its first use."""

    def __init__(self, read: Reading, user: SignedIn, document: Document) -> None:
        self._read = read
        self._user = user
        self._document = document
        self.may_release_files = may_draft(user, document) and not document.is_action_plan
        session = read.session
        people = directory()
        capacity = user.actor.capacity
        hides_drafts = are_drafts_hidden_from(user, document)
        self._unfiltered_page = PlanPage(session, document, now=read.now, working_days=people.working_days)
        find_task_editions = partial(editions_of_user_tasks, read, user, document)
        self.page = filter_page_for_reader(
            session, document, self._unfiltered_page, capacity, find_task_editions, hides_drafts=hides_drafts
        )
        self.now = read.now
        self.may_draft = may_draft(user, document)
        self.may_see_readers = may_see_readers(user, document)
        # Whether the user belongs to the unit that writes the plan.
        self.is_own = classify_reader(capacity, document) is Reader.OWN
        self.reads_working_copy = self.is_own and not hides_drafts
        self.is_closed = document.state in FINAL_STATES
        self.title_of = cache(partial(people.group_title, session))
        self.capacity_of = cache(partial(people.capacity_title, session))
        self.signed_as = partial(sender_positions, read)

    @lazy_property
    def version(self) -> ShownVersion:
        """The version that the page names. Only a reader of the working copy can ask for the draft."""
        choose = named_version if self.reads_working_copy else choose_version
        return choose(self._read.session, self._document)

    @property
    def shown_edition(self) -> EditionView | None:
        """The edition of `version` or, if the user may not read it, the newest that they may read."""
        return min(self.page.editions, key=lambda edition: edition.number != self.version.number, default=None)

    @lazy_property
    def submissions(self) -> list[PlanSubmission]:
        """The plan's submissions, each with the number of its letter as printed."""
        session = self._read.session
        document = self._document
        return [
            replace(
                submission,
                letter=printed_number(session, document, LetterKind.SUBMISSION, submission.letter, submission.at),
            )
            for submission in list_plan_submissions(self._read, self.page)
        ]

    @lazy_property
    def waits(self) -> list[Wait]:
        """The steps that the plan is waiting for, the most urgent first."""
        return _read_waits(self._read, self._user, self._document, self.page)

    @lazy_property
    def status_sentence(self) -> str:
        """The sentence that describes the plan's status."""
        return describe_plan_status(self.page, self.waits, now=self.now)

    @lazy_property
    def dates(self) -> tuple[DueView, ...]:
        """The dates of the cycle's calendar as they apply to this unit."""
        document = self._document
        return mask_for_partner(self._read, document, calendar_of(self._read.session, document.cycle_id, document.unit))

    @lazy_property
    def parts(self) -> list[PlanPagePart]:
        """The parts of the page that have their own URL."""
        return plan_page_parts(self.page)

    @lazy_property
    def hides_editions(self) -> bool:
        """Whether the plan has editions that this user may not read yet."""
        return len(self.page.editions) < len(self._unfiltered_page.editions)

    @lazy_property
    def may_copy(self) -> bool:
        """Whether there is no draft yet and the user can start one by copying an edition."""
        return self.may_draft and _has_edition_to_copy(self._read, self._document, self.page)

    @lazy_property
    def names(self) -> HistoricalNames:
        """The names of everybody who has acted on the plan."""
        return directory().names_then(self._read.session, _actor_ids(self.page, self.dates))

    @lazy_property
    def uploaders(self) -> HistoricalNames:
        """The names of the people who uploaded the plan's files, for lists that need no other names."""
        files = [*self.page.files, *(file for edition in self.page.editions for file in edition.files)]
        return directory().names_then(self._read.session, sorted({file.uploaded_by for file in files}))

    @lazy_property
    def pending_decision(self) -> PendingDecision | None:
        """The pending decision on an edition. Only the plan's planners see it."""
        return (
            _find_pending_decision(self._read, _open_tasks_of_plan(self._read, self._document))
            if self.may_draft
            else None
        )

    @lazy_property
    def is_answering(self) -> bool:
        """Whether the planners are answering a body that will then review the same edition again."""
        return self.may_draft and is_answering_national_decision(self._read.session, self._document)

    def submissions_missing_files(self, edition: int) -> list[SendingView]:
        """Return the submissions of an edition that lacked required files, with their reasons."""
        return sendings_with_missing_files(self.page.sendings, edition)

    def missing_files_if_unsigned(self, edition: EditionView) -> tuple[FileRole, ...]:
        """Return the required files that an edition lacks, if its signature was skipped."""
        return edition.missing if was_signature_skipped(self.page.decisions, edition.number) else ()

    def default_upload_options(self, step: str = "") -> UploadOptions:
        """Return the defaults of the upload form, for a step's task page or for the plan's page."""
        return UploadOptions(
            FileRole.ATTACHMENT if self.is_answering else default_file_role(self.page, step), step=step
        )

    @lazy_property
    def next_step(self) -> Wait | None:
        """The most urgent step on the main path of the process."""
        return next(iter(headline_waits(self.waits)), None)

    @property
    def status_text(self) -> str:
        """The plan's status in a few words."""
        standing = self.page.current_standing
        return plan_status_label(standing, self.current_stage if standing == DocumentState.DRAFTING else "")

    @property
    def phases(self) -> list[Phase]:
        """The stages of the main path, condensed into phases."""
        return phases_of(self.page.stages, self.page.summary.level, self.current_stage)

    @staticmethod
    def phase_label(phase: Phase) -> str:
        """Return the name that the phase also has on the page of its process."""
        return str(STAGE_LABELS.get(phase.code) or translated(phase.name))

    @property
    def meeting_today(self) -> RoundView | None:
        """The round whose meeting is today and has no minutes yet."""
        awaited = (round_ for round_ in self.page.rounds[-1:] if not (round_.held_on or round_.closed_at))
        return next((round_ for round_ in awaited if round_.meeting_date == day_of(self.now)), None)

    @property
    def other_waits(self) -> list[Wait]:
        """The pending steps that `status_sentence` does not name."""
        return [wait for wait in self.waits if wait not in headline_waits(self.waits)]

    @property
    def newest_content(self) -> int | None:
        """The ID of the content file of the edition shown, or else of the newest earlier one that has content."""
        editions = (edition for edition in self.page.editions if edition.number <= self.version.number)
        return next((file.id for edition in editions for file in edition.files if file.role == FileRole.CONTENT), None)

    @property
    def accepts_agency_data(self) -> bool:
        """Whether an office that was asked for data can still send it."""
        return any(step.element_id == "return_data" and step.state == StepState.OPEN for step in self.page.steps)

    @property
    def open_remarks(self) -> list[RemarkView]:
        """The remarks that the next edition must answer."""
        return [remark for remark in self.page.registered_remarks if remark.state == RemarkState.OPEN]

    @property
    def closed_remarks(self) -> list[RemarkView]:
        """The remarks that were answered."""
        return [remark for remark in self.page.registered_remarks if remark.state == RemarkState.CLOSED]

    @property
    def is_past_drafting(self) -> bool:
        """Whether the plan is submitted, approved or closed, so that nobody is waiting for a draft."""
        return self.page.summary.state in PAST_DRAFTING_STATES

    @property
    def editions_submitted_first(self) -> list[EditionView]:
        """The editions to choose from. After the plan is submitted or closed, an unsent draft comes last."""
        return sorted(self.page.editions, key=lambda edition: edition.number > (self.version.submitted or inf))

    @property
    def listed_editions(self) -> Sequence[EditionView]:
        """The editions, newest first. Users who cannot edit the plan get the order of `editions_submitted_first`."""
        return self.editions_submitted_first if self.is_closed or not self.may_draft else self.page.editions

    @property
    def unsent_draft_warning(self) -> UnsentDraftNotice | None:
        """The notice for planners who have started a new draft after the submission."""
        return unsent_draft_notice(self.page) if self.may_draft else None

    @property
    def next_edition(self) -> int:
        """The number of the edition that the next file goes to."""
        newest = self.page.editions[0] if self.page.editions else None
        if newest is None:
            return 1
        return newest.number if newest.state == EditionState.DRAFT else newest.number + 1

    @lazy_property
    def current_stage(self) -> str:
        """The code of the highlighted stage. It is empty before the first stage and after the last."""
        current = [stage.code for stage in self.page.stages if stage.state is StageState.CURRENT]
        if self.next_step and self.next_step.stage in current:
            return self.next_step.stage
        side_stages = {wait.stage for wait in self.waits if wait.is_side}
        return next((code for code in reversed(current) if code not in side_stages), "")


def visible_document(read: Reading, user: SignedIn, plan_key: str) -> Document:
    """Return a plan that this person may see in the present capacity, or that was sent to an open task of theirs.

    Raises:
        PlanNotFound: The plan does not exist or the user may not see it. Both cases look the same.
    """
    return require_visible_plan(read, user, get_document(read.session, plan_key))


def require_visible_plan(read: Reading, user: SignedIn, document: Document) -> Document:
    """Return an already loaded plan if the user may see it, or raise `PlanNotFound`."""
    if not (
        sees_document(read.session, visibility_of_user(user), document) or editions_of_user_tasks(read, user, document)
    ):
        key = document.plan_key
        raise PlanNotFound(f"Expected a plan {key!r} that this person may see, but they may not.", plan=key)
    return document


def editions_of_user_tasks(read: Reading, user: SignedIn, document: Document) -> frozenset[int]:
    """Return the numbers of the editions that the user's open tasks of a plan are about."""
    return _editions_of_user_tasks(read.session, read, document, user.person_id, user.actor.groups)


@once_per_reading
def _editions_of_user_tasks(
    session: Session, read: Reading, document: Document, person: str, groups: frozenset[str]
) -> frozenset[int]:
    user_tasks = (
        read.tasks.get(task.id) for task in _open_tasks_of_plan(read, document) if task.is_offered_to(person, groups)
    )
    edition_numbers = (editions_for_task(session, task).get(document.plan_key) for task in user_tasks)
    return frozenset(number for number in edition_numbers if number is not None)


def _open_tasks_of_plan(read: Reading, document: Document) -> list[Task]:
    return _open_tasks(read.session, read, document.plan_key)


@once_per_reading
def _open_tasks(_session: Session, read: Reading, plan_key: str) -> list[Task]:
    return read.tasks.find(TaskFilter(business_key=plan_key), limit=MAX_TASKS)


def may_draft(user: SignedIn, document: Document) -> bool:
    """Return whether the user may manage a plan's files and answer its remarks."""
    return includes_planner_group(user.actor.groups, document.level, document.unit)


def are_drafts_hidden_from(user: SignedIn, document: Document) -> bool:
    """Return whether the user heads the plan's unit and the settings hide working copies from heads."""
    role, unit = split_group(user.actor.capacity.partition("#")[0])
    return not composition().settings.governor_reads_drafts and unit == document.unit and role in _HEADS


def may_see_readers(user: SignedIn, document: Document) -> bool:
    """Return whether the user may see who has read the files of a plan."""
    is_watcher = classify_reader(user.actor.capacity, document) is Reader.WATCHER
    return may_draft(user, document) or is_watcher or is_head_of(user.actor.groups, document.unit)


def sender_positions(read: Reading, sending: SendingView) -> str:
    """Return the titles of the positions in which a person submitted an edition."""
    return " ".join(build_signature_block(read.session, sending.actor, sending.capacity, sending.at).posts)


def _read_waits(read: Reading, user: SignedIn, document: Document, page: PlanPage) -> list[Wait]:
    """Return the steps that a plan is waiting for, the most urgent first."""

    def count_working_days(start: dt.datetime, end: dt.datetime) -> int:
        return directory().working_days(read.session, start, end, document.unit)

    tasks = _open_tasks_of_plan(read, document)
    user_task_ids = {task.id for task in tasks if task.is_offered_to(user.person_id, user.actor.groups)}
    members = (f"province_strategy@{row.province}" for row in page.inputs)
    awaited = [step.groups for step in page.waiting] + [pending.groups for pending in page.pending]
    prefetch_positions(read, set(members).union(*awaited))
    # Also names vacancies and substitutes.
    describe_group = cache(lambda group: describe_awaited_position(read, group, tasks))
    assigned_tasks = [task for task in tasks if task.assignee and not hides_opinion_author(task)]
    # `tasks` is limited in length, so load tasks for any step that it misses. One task represents its step.
    listed = {(task.process_id, task.element_id) for task in tasks}
    unlisted = [step.task_id for step in page.waiting if (step.process_id, step.element_id) not in listed]
    examples = [*tasks, *(read.tasks.named(unlisted).values() if unlisted else ())]
    side_ids = side_task_ids(read, examples)
    side_steps = {(task.process_id, task.element_id) for task in examples if task.id in side_ids}
    side_steps |= _early_closings(page, read.now)
    context = WaitContext(
        now=read.now,
        title_of=describe_group,
        count_working_days=count_working_days,
        holders=_assignee_names(read, assigned_tasks),
        user_task_ids=user_task_ids,
        side_steps=side_steps,
    )
    return sort_waits_by_urgency([*waits_of(page.waiting, context), *external_waits(page, context)], context.now)


def render_page(
    read: Reading,
    document: Document,
    view: PlanView,
    *,
    tab: str,
    instance_id: str = "",
    upload_choice: UploadOptions | None = None,
    refused_form: Form | None = None,
    refused_number: Form | None = None,
    problems: Sequence[FormError] = (),
) -> str:
    """Render the page with none, one or all of its parts. Rejected input is shown with its errors."""
    edition = view.shown_edition
    edition_context = edition_values(
        read.session, document, edition, with_trends=document.is_registered or tab in {"", ALL_PARTS_TAB}
    )
    # A registered plan was made outside the application, so it has no process to show.
    if document.is_registered:
        return render_template(
            "registration/plan.html",
            requested_tab=PlanQuery().tab,
            refused_form=refused_form,
            document=document,
            view=view,
            problems=problems,
            **edition_context,
        )
    sections = {part.code: part.section for part in view.parts} | {code: code for code in CONTENT_TABS}
    shown_parts = [part for part in view.parts if tab in (ALL_PARTS_TAB, part.code)]
    codes = {part.code for part in shown_parts}
    is_overview = sections.get(tab, "overview") == "overview"
    instances = list_plan_instances(read, document) if "diagram" in codes else []
    circulars = circulars_to(read, view.page.summary.instance_id) if document.submitted_at else ()
    events = []
    if "history" in codes:
        answers = read_step_answers(read, view.page)
        absent_colleagues = substitution_notes(read, [step.task_id for step in view.page.steps])
        checks = custom_step_results_of(read, [document.plan_key])[document.plan_key]
        reader = classify_reader(current_user.actor.capacity, document)
        instance_events = [
            *read_instance_events(read, document, view.page, reader),
            *cancellation_events(read.session, document, view.page),
            *(content_withdrawal_events(read.session, document, view.version) if view.reads_working_copy else ()),
        ]
        if instance_events:  # `view.names` lacks these actors.
            actor_names = directory().names_then(read.session, sorted({event.actor for event in instance_events}))
            view.names = HistoricalNames({**view.names.people, **actor_names.people})
        events = build_plan_history(
            view.page,
            view.dates,
            view.submissions,
            circulars,
            answers,
            substitutions=absent_colleagues,
            checks=checks,
            instance_events=instance_events,
        )
    analysis_results = read_analysis_results(read, document, view.page) if "data" in codes else None
    events, analysis_results, objection = mask_for_partner(
        read, document, (events, analysis_results, open_objection(read, view.page))
    )
    return render_template(
        "plans/plan.html",
        document=document,
        circular=circulars[-1] if circulars else None,
        objection=objection,
        vacant=build_vacancy_notice(read, view.waits, current_user.person_id),
        answerers=find_answering_editions(read.session, document) if "remarks" in codes else None,
        view=view,
        plan=view.page.summary,
        open_tab=tab,
        section=sections.get(tab, "overview"),
        committee_today=committee_meeting_on(read.session, document, view.page, day_of(read.now))
        if view.is_own
        else None,
        next_action=next_action(read, document, view.page, view.next_step) if view.is_own and view.next_step else None,
        unnumbered=list(unnumbered_letters(view.page)) if view.may_draft else [],
        shown=shown_parts,
        happenings=events,
        most=MAX_HISTORY_EVENTS,
        sent_files=list_sent_files(read.session, document, current_user.actor) if "data" in codes else [],
        findings=analysis_results,
        own_input=input_from(read.session, document) if "dates" in codes else None,
        instances=instances,
        stuck=stuck_notice(read, document),
        repair_url=repair_url(read, document),
        shown_instance=select_instance(instances, instance_id) if instance_id else None,
        whole_map=lambda: plan_process_map(read, instances, view.page.steps, view.waits, view.phases),
        limit=composition().settings.upload_limit,
        # the upload form's options
        wanted=upload_choice or view.default_upload_options(),
        refused_form=refused_form,
        refused_number=refused_number,
        shows_evidence=PlanQuery().fold == EVIDENCE,
        problems=problems,
        # no success message for the documents section
        success_message="",
        beside=False,
        back="",
        **edition_context,
        **(
            forecast_template_values(read, document, is_kept=view.page.is_kept, with_pace="dates" in codes)
            if is_overview
            else {}
        ),
    )


def _early_closings(page: PlanPage, now: dt.datetime) -> set[tuple[str, str]]:
    """Return the step that closes the data collection, if it is not due and an agency still has time to reply."""
    if any(step.element_id == "close_collection" and step.due and step.due <= now for step in page.waiting):
        return set()
    replies = (step for step in page.waiting if step.element_id == "return_data")
    return {(step.process_id, "close_collection") for step in replies if step.due is None or step.due > now}


def _has_edition_to_copy(read: Reading, document: Document, page: PlanPage) -> bool:
    """Return whether a new draft can be started as a copy of an existing edition."""
    if document.state in FINAL_STATES:
        return False
    if page.editions:
        return page.editions[0].state != EditionState.DRAFT
    return edition_in_force(read.session, document) is not None


def _find_pending_decision(read: Reading, tasks: Iterable[Task]) -> PendingDecision | None:
    task = next((task for task in tasks if task.element_id in UNIT_DECISION_STEPS and task.ended_at is None), None)
    edition = number(read.tasks.get(task.id).variables, "edition") if task is not None else None
    if task is None or edition is None or (task.process_id, task.element_id) == ACTION_PLAN_RESOLUTION_STEP:
        return None
    groups = task.candidate_groups
    group_title = (
        describe_awaited_position(read, groups[0], [task])
        if len(groups) == 1
        else describe_candidate_positions(read, groups)
    )
    return PendingDecision(edition, translated(task.name), _assignee_names(read, [task]).get(task.id) or group_title)


def _assignee_names(read: Reading, tasks: Iterable[Task]) -> dict[str, str]:
    """Return the name of each task's assignee, by task ID."""
    assignees = {task.id: task.assignee for task in tasks if task.assignee}
    names = directory().names_of(read.session, sorted(set(assignees.values())))
    return {task_id: names[person] for task_id, person in assignees.items() if person in names}


def _actor_ids(page: PlanPage, dates: Iterable[DueView]) -> Collection[str]:
    """Return the IDs of all people who have acted on a plan."""
    files = [*page.files, *(file for edition in page.editions for file in edition.files)]
    person_ids: Iterable[str | None] = (
        *(step.actor for step in page.steps),
        *(edition.created_by for edition in page.editions),
        *(file.uploaded_by for file in files),
        *(change.actor for due in dates for change in due.reschedulings),
        *(sending.actor for sending in page.sendings),
        *(decision.actor for decision in page.decisions),
        *(person for skip in page.skips for person in skip.people),
        *(remark.closed_by for remark in page.registered_remarks),
    )
    return sorted({person for person in person_ids if person})
