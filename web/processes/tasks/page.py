"""Assembles the task page: its form, its draft, the available actions and its subject.

A draft is a task's autosaved answers, whereas a `NewerDraft` is a later, unsubmitted edition (version) of the plan.
Other features add panels (`Contribution`) to named slots of the page. A partner is an outside organisation that is
consulted on a plan, and from which other people's personal data is masked.
"""

from __future__ import annotations

import datetime as dt
import secrets
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

import structlog
from flask_babel import gettext as _
from markupsafe import Markup

from saanphaen.engine import (
    EngineError,
    InstanceNotActive,
    Task,
    TaskAlreadyClaimed,
    TaskFilter,
    TaskState,
)
from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.display.acting_orders import describe_acting_assignee
from saanphaen.web.core.display.diagrams import Step, steps_of
from saanphaen.web.core.forms import people_picker
from saanphaen.web.core.help.task_guides import guide_url
from saanphaen.web.core.navigation import Link
from saanphaen.web.core.permissions.partner_masking import hidden_office_label, is_anothers_opinion, partner_mask_for
from saanphaen.web.core.permissions.visibility import visibility_of_user
from saanphaen.web.core.task_forms import BoundForm, FormSchemaError, Option
from saanphaen.web.core.task_forms.record_search import Lookup
from saanphaen.web.core.task_forms.summary import SummaryLine, summarise
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.task_panels.slots import Contribution, Slots, TaskDocument, fill_slots
from saanphaen.web.core.users.current_user import Capacity, SignedIn
from saanphaen.web.processes.tasks.assignees import describe_task_holders
from saanphaen.web.processes.tasks.form_drafts.merging import merge_base_of_form
from saanphaen.web.processes.tasks.form_drafts.others_drafts import OthersDraft
from saanphaen.web.processes.tasks.form_drafts.rows import EarlierDraft, earlier_draft, unrestored_row_names
from saanphaen.web.processes.tasks.form_loading import (
    add_row_notes,
    load_answers,
    load_drafts,
    load_offered_draft,
    open_form,
    read_form_or_none,
    unsent_answers,
)
from saanphaen.web.processes.tasks.forms import ReassignForm
from saanphaen.web.processes.tasks.inbox_page.other_positions import offered_position, position_for
from saanphaen.web.processes.tasks.page_sections.answers import Answers
from saanphaen.web.processes.tasks.page_sections.case_numbers import case_numbers_of
from saanphaen.web.processes.tasks.page_sections.history_and_diagram import own_slots
from saanphaen.web.processes.tasks.page_sections.other_signers import (
    describe_other_signers,
    own_work_elsewhere,
    own_work_warning,
)
from saanphaen.web.processes.tasks.page_sections.panel_answers import keys_answered_before
from saanphaen.web.processes.tasks.page_sections.recorded_decisions import RecordedInTask, decisions_recorded_by
from saanphaen.web.processes.tasks.page_sections.required_files import (
    EditionCheck,
    check_task_edition,
    find_edition_control,
)
from saanphaen.web.processes.tasks.page_sections.round_answers import RoundAnswer, other_answers_in_round
from saanphaen.web.processes.tasks.page_sections.withdrawn import advice_after_skip, why_withdrawn
from saanphaen.web.processes.tasks.withdrawal_offer import REASONS, WithdrawalOffer
from saanphaen.workflows.core.calendar import late_from
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.deadlines.due_dates import is_paused
from saanphaen.workflows.deadlines.due_dates.queries import task_arrival_times
from saanphaen.workflows.organization.authority import OwnRequest, OwnWork, SecondAnswer
from saanphaen.workflows.organization.positions.capacities import Holder, holders_of_any
from saanphaen.workflows.organization.requests.exclusions import excluded_people
from saanphaen.workflows.organization.roles import unit_of
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.access.partner_masking import PartnerMask
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.required_files import HOLD_MEETING_STEP
from saanphaen.workflows.plans.handover.newer_drafts import NewerDraft, newer_draft_for_task, with_new_editions
from saanphaen.workflows.plans.handover.shown_content import (
    ShownEdition,
    editions_shown_by_task,
    selectable_editions,
    serialise_shown_editions,
)
from saanphaen.workflows.plans.process.completion import why_not_complete
from saanphaen.workflows.plans.process.withdrawing_answers import why_not_withdraw_answer
from saanphaen.workflows.plans.records import STEPS
from saanphaen.workflows.processes.tasks.assignment import why_not_release
from saanphaen.workflows.processes.tasks.draft_sharing import PersonsDrafts
from saanphaen.workflows.processes.tasks.drafts import Draft

log = structlog.get_logger(__name__)


class TaskPageView:
    """Everything that the task template shows. Parts load lazily, so the read transaction must stay open."""

    def __init__(
        self,
        read: Reading,
        user: SignedIn,
        task: Task,
        *,
        back: Mapping[str, str],
        bound: BoundForm | None = None,
        chosen: Mapping[str, str] | None = None,
    ) -> None:
        read.prepare_reads()
        self._read = read
        self._user = user
        self._bound = bound
        self._preselected_records = chosen
        self._is_candidate = task.is_offered_to(user.person_id, user.actor.groups) or task.assignee == user.person_id
        self.task = task
        self.now = read.now
        self.is_open = task.state in {TaskState.CREATED, TaskState.ASSIGNED}
        self.is_done = task.state is TaskState.COMPLETED
        self._is_assignee = self.is_open and task.assignee == user.person_id
        # The idempotency token of the form.
        self.once = secrets.token_urlsafe(16)
        self.back = back  # the list from which the task was opened
        self.back_fields = back_fields(back)
        self.slots = Slots()
        self.wants_whole_form = False  # The user has asked for it instead of the summary of a returned form.
        self.withdrawal: WithdrawalOffer | None = None  # A view finds it beforehand, since that needs a trial.
        # The views set the next five attributes after a submission that did not complete the task. This one is the
        # submitted page's merge base, which lacks another window's changes.
        self.submitted_merge_base: str | None = None
        # The submitted page's token of the editions shown. It is kept until the user is told of a change.
        self.submitted_editions_token = ""
        # The message that somebody else has claimed or completed the task.
        self.conflict = ""
        self.blocking_messages: Sequence[str] = ()  # Why the task was not completed.
        self.remedy_links: Sequence[Link] = ()  # The pages on which the user fixes that.

    def contributions(self, detail: str | None = None) -> list[Contribution]:
        """Return the contributions to the slots of the whole page, or of one detail section."""
        read = self._read
        task = self.task
        mask = self._mask
        contributions = composition().panels.contributions_for(read, task, detail)
        # On a partner's own task, each feature does its own masking.
        if mask is not None and not self._is_candidate:
            contributions = [_masked(contribution, mask) for contribution in contributions]
        if detail is None and self.unmet_requirements:
            contributions.append(Contribution("tasks/slots/edition.html"))
        return [*contributions, own_slots(read, task, mask)]

    @lazy_property
    def _mask(self) -> PartnerMask | None:
        """The mask for the texts that a partner reads."""
        return partner_mask_for(self._read, self.task.business_key)

    @lazy_property
    def _hides_author(self) -> bool:
        """Whether a partner is looking at another office's opinion."""
        return is_anothers_opinion(self.task) and self._mask is not None

    @lazy_property
    def _refusal(self) -> EngineError | DomainError | None:
        """Why the user may not do the open task."""
        if not self.is_open:
            return None
        if not self._is_candidate:
            return own_work_elsewhere(self._read, self.task, self._user)
        return why_not_complete(self._read, self.task, self._user.actor)

    @property
    def can_act(self) -> bool:
        """Whether the user may fill in and submit the form, with or without having claimed the task."""
        return self.is_open and self._is_candidate and self._refusal is None

    @property
    def is_mine(self) -> bool:
        """Whether the user has claimed the task and may do it."""
        return self._is_assignee and self.can_act

    @property
    def can_claim(self) -> bool:
        """Whether the user may claim the task."""
        return self.can_act and not self._is_assignee

    @property
    def can_release(self) -> bool:
        """Whether the user may release the task to its group."""
        return self.is_mine and why_not_release(self._read, self.task, self._user.actor) is None

    @lazy_property
    def other_position(self) -> Capacity | None:
        """The other position in which the user may do the task."""
        if self._refusal is None and offered_position(self._user, self.task):
            return position_for(self._read, self._user, self.task)
        return _other_position(self._user, self.task, self._refusal)

    @lazy_property
    def refusal_text(self) -> str:
        """The message that explains why the user may not do their task now."""
        return (
            _explain_refusal(self._read, self.task, self._refusal, self.other_position)
            if self._refusal is not None or self.other_position is not None
            else ""
        )

    @lazy_property
    def _drafts(self) -> PersonsDrafts:
        """The saved drafts. A user who only waits for the task reads none but their own."""
        drafts = load_drafts(self._read, self.task, self._user.person_id)
        return drafts if self._is_candidate else replace(drafts, colleagues=None)

    @lazy_property
    def draft(self) -> Draft | None:
        """The draft with which the form begins, or which somebody who cannot fill in the form sees in it."""
        if not self._is_candidate:
            return None
        return self._drafts.in_form if self.can_act else self._drafts.latest

    @lazy_property
    def others_draft(self) -> OthersDraft | None:
        """A colleague's draft, which is only offered."""
        is_offered = self.can_act or self._drafts.is_decision
        return load_offered_draft(self._read, self.task, self._drafts) if is_offered else None

    @lazy_property
    def draft_version(self) -> int:
        """The version of the draft that the page knows."""
        return self.draft.version if self.draft else 0

    @lazy_property
    def unrecorded_answers(self) -> list[tuple[str, str]]:
        """The user's answers that were not submitted, and that the form does not show."""
        return unsent_answers(self._read, self.task, self._drafts, self.form if self.can_act else None)

    @lazy_property
    def _earlier(self) -> EarlierDraft | None:
        """The user's draft from an earlier, withdrawn task of this step."""
        return (
            earlier_draft(self._read, self.task, self._user.person_id) if self.is_open and self._is_candidate else None
        )

    @lazy_property
    def withdrawn_task_draft(self) -> EarlierDraft | None:
        """The user's draft from a withdrawn task, with the rows that could not be restored."""
        if self._earlier is not None and self.form is not None:
            self._earlier.unrestored_names = unrestored_row_names(self.form, self._earlier)
        return self._earlier

    @property
    def _may_see_form(self) -> bool:
        """Whether the form is shown. Partners and agencies see only their own, as forms hold names and figures."""
        return self._is_candidate or (self._mask is None and not visibility_of_user(self._user).seat)

    @lazy_property
    def _form_or_problem(self) -> tuple[BoundForm | None, bool]:
        """The form, and whether it could not be read."""
        read = self._read
        task = self.task
        form = self._bound
        if form is None and self.is_open and self._may_see_form:
            try:
                form = open_form(
                    read, task, self.draft, self._preselected_records, self._earlier, masked=not self._is_candidate
                )
            except FormSchemaError:
                log.exception("form_unreadable", form_id=task.form_id, definition_id=task.definition_id)
                return None, True
        if form is not None and self.is_open:
            add_row_notes(read, task, form)
        return form, False

    @property
    def form(self) -> BoundForm | None:
        """The form with its current input."""
        return self._form_or_problem[0]

    @property
    def form_problem(self) -> bool:
        """Whether the stored form cannot be read."""
        return self._form_or_problem[1]

    @property
    def document(self) -> TaskDocument | None:
        """The document around which the page is arranged, while the task is open."""
        return self.slots.document if self.is_open and self.form and not self.slots.request_view else None

    @lazy_property
    def is_returned(self) -> bool:
        """Whether the user corrects a form that was sent and came back. The slots must have been filled."""
        has_reason = self.slots.says_returned(self.task.id)
        return has_reason and self.can_act and bool(keys_answered_before(self._read, self.task))

    @lazy_property
    def returned_answers(self) -> list[SummaryLine]:
        """The checked answers of a returned form."""
        form = read_form_or_none(self._read, self.task) if self.is_returned else None
        if form is None or self.form is None:
            return []
        return summarise(form, composition().panels.variables(self._read, self.task), self.form)

    @lazy_property
    def shows_summary(self) -> bool:
        """Whether a returned form opens as a summary. It needs answers, and all of them must be valid."""
        has_other_layout = self.slots.document or self.slots.form_fold or self.slots.replaces_form
        if self.wants_whole_form or self._bound or self._preselected_records or has_other_layout:
            return False
        lines = self.returned_answers
        return any(line.texts and line.can_change for line in lines) and not any(line.is_wrong for line in lines)

    @property
    def is_compact(self) -> bool:
        """Whether the page must fit on one screen, so that the task's holder, number and links follow the work."""
        return self.can_act and (self.document is not None or self.shows_summary)

    @property
    def explained_choices(self) -> list[Option]:
        """The outcomes that have an explanation. The form is bound only if it has outcomes."""
        declared = read_form_or_none(self._read, self.task)
        control = self.form.outcome_control if declared and declared.schema.outcome and self.form else None
        return [option for option in control.options if option.explain] if control else []

    @lazy_property
    def subject(self) -> TaskSubject | None:
        """The plan or case that the task is about."""
        key = self.task.business_key
        return composition().panels.subjects(self._read, [key]).get(key) if key else None

    @lazy_property
    def arrived_at(self) -> dt.datetime:
        """When the task arrived."""
        return task_arrival_times(self._read.session, [self.task])[self.task.id]

    @lazy_property
    def working_days(self) -> int | None:
        """The working days that are left, or by which the task is late."""
        count_days = directory().day_counter(self._read.session, self.now)
        return count_days(late_from(self.task.due_at, self.arrived_at), unit_of(self.task.candidate_groups))

    @lazy_property
    def holder(self) -> str:
        """A description of who has the task."""
        return describe_task_holders(self._read, [self.task], reader=self._user)[self.task.id]

    @lazy_property
    def completed_by(self) -> str:
        """The name of the person who completed the task."""
        if self._hides_author:
            return hidden_office_label()
        person = self.task.completed_by
        return directory().names_then(self._read.session, [person] if person else []).at(person, self.task.ended_at)

    @lazy_property
    def _position_holders(self) -> list[Holder]:
        """The people who may act in one of the open task's positions."""
        return holders_of_any(self._read.session, self.task.candidate_groups, self.now) if self.is_open else []

    @lazy_property
    def acting_description(self) -> str:
        """The acting order under which the assignee acts, or whom they substitute for."""
        return (
            describe_acting_assignee(self._read, self.task, self._position_holders)
            if self.task.assignee and not self._hides_author
            else ""
        )

    @lazy_property
    def is_only_candidate(self) -> bool:
        """Whether nobody else may do the task."""
        return {*self.task.candidate_users, *(holder.person for holder in self._position_holders)} <= {
            self._user.person_id,
            *excluded_people(self._read.session, self.task),
        }

    @lazy_property
    def colleague_lookup(self) -> Lookup | None:
        """The colleagues to whom the user can give the task."""
        return Lookup(reassignment_candidates(self._read, self.task, self._user)) if self.can_act else None

    @property
    def reassign_form(self) -> ReassignForm:
        """The form in the dialog that gives the task to a colleague."""
        return ReassignForm(instance=self.task.id)

    @lazy_property
    def is_paused(self) -> bool:
        """Whether an order has stopped the deadline."""
        return self.is_open and self.task.due_at is None and is_paused(self._read.session, self.task.id)

    @lazy_property
    def step(self) -> Step | None:
        """The task's step in its diagram."""
        return _find_diagram_step(self._read, self.task)

    @lazy_property
    def guide_url(self) -> str:
        """The URL of the help for this step."""
        return guide_url(self.task.process_id, self.task.element_id)

    @lazy_property
    def decided_editions(self) -> tuple[ShownEdition, ...]:
        """The editions on which the task decides."""
        return editions_shown_by_task(self._read.session, self.task) if self.is_open else ()

    @lazy_property
    def _submits_edition(self) -> bool:
        """Whether the user chooses and submits an edition in this task."""
        return self.can_act and not self.decided_editions and find_edition_control(self.form) is not None

    @lazy_property
    def submittable_editions(self) -> tuple[ShownEdition, ...]:
        """The editions from which the user chooses one to submit."""
        return selectable_editions(self._read.session, self.task.business_key or "") if self._submits_edition else ()

    @lazy_property
    def newer_draft(self) -> NewerDraft | None:
        """A draft that is newer than the edition on which the task decides."""
        return (
            newer_draft_for_task(self._read.session, self.task, self.decided_editions, self._user.actor.capacity)
            if self.can_act
            else None
        )

    @lazy_property
    def unmet_requirements(self) -> EditionCheck | None:
        """What the edition still needs before it can be submitted."""
        return check_task_edition(self._read, self.task, self.form) if self.can_act else None

    @lazy_property
    def own_work_notice(self) -> str:
        """The warning that the user cannot sign, in another position, what they submit here."""
        return own_work_warning(self._read, self.task, self._user) if self._submits_edition else ""

    @lazy_property
    def round_answers(self) -> list[RoundAnswer]:
        """The other tasks of a step that all must answer. A partner does not see them."""
        answers = other_answers_in_round(self._read, self.task)
        return answers if answers and self._mask is None else []

    @lazy_property
    def recorded_decisions(self) -> RecordedInTask | None:
        """The decisions that a body has recorded in the task."""
        return decisions_recorded_by(self._read, self._user, self.task) if self._is_candidate else None

    @lazy_property
    def answers(self) -> Answers | None:
        """The completed task's answers, which its candidates and the plan's unit may read."""
        if self.recorded_decisions or not (self._is_candidate or _may_read_answers(self._read, self._user, self.task)):
            return None
        return load_answers(self._read, self.task, masked=not self._is_candidate)

    @lazy_property
    def reopenable_minutes_task(self) -> Task | None:
        """The task that recorded the consultation's minutes before this one, while the user can reopen it."""
        return _minutes_to_correct(self._read, self._user, self.task) if self.is_open and self._is_candidate else None

    @lazy_property
    def withdrawal_explanation(self) -> str:
        """Why the task is no longer needed."""
        explanation = why_withdrawn(self._read, self.task)
        return self._mask.mask_text(explanation) if explanation and self._mask else explanation

    @lazy_property
    def skip_advice(self) -> Sequence[str]:
        """Advice for the user if the task was skipped."""
        return advice_after_skip(self._read, self.task)

    @lazy_property
    def case_number(self) -> str:
        """The number of the task's case."""
        return case_numbers_of(self._read, [self.task]).get(self.task.id, "")

    @property
    def editions_token(self) -> str:
        """A token that identifies the editions shown, so that exactly these are decided on or submitted."""
        newer_draft_marks = [self.newer_draft.mark] if self.newer_draft else []
        if self.submitted_editions_token:
            return with_new_editions(self.submitted_editions_token, self.submittable_editions)
        return " ".join(
            [serialise_shown_editions(self.decided_editions or self.submittable_editions), *newer_draft_marks]
        )

    @property
    def draft_base(self) -> str:
        """The merge base: hashes of the page's initial answers, which later reveal what the user changed."""
        return merge_base_of_form(self.form) if self.submitted_merge_base is None else self.submitted_merge_base


def build_page(
    read: Reading,
    user: SignedIn,
    task: Task,
    *,
    back: Mapping[str, str],
    bound: BoundForm | None = None,
    chosen: Mapping[str, str] | None = None,
    opened: Collection[str] = (),
) -> TaskPageView:
    """Build the task page. `bound` is a form that was just rejected. `chosen` preselects records by kind."""
    page = TaskPageView(read, user, task, back=back, bound=bound, chosen=chosen)
    page.slots = fill_slots(task, page.contributions(), opened=opened, page=page)
    return page


def build_detail(read: Reading, user: SignedIn, task: Task, name: str, *, back: Mapping[str, str]) -> TaskPageView:
    """Return a page on which only one detail is filled. Features that do not add to it are not run."""
    page = TaskPageView(read, user, task, back=back)
    page.slots = fill_slots(task, page.contributions(name), opened=[name], page=page, only_detail=name)
    return page


def _masked(contribution: Contribution, mask: PartnerMask) -> Contribution:
    return replace(mask.mask_view(contribution), load=lambda: mask.mask_view(dict(contribution.load())))


def _may_read_answers(read: Reading, user: SignedIn, task: Task) -> bool:
    """Return whether the user completed the task or belongs to the plan's unit, which may read everything."""
    if task.completed_by in {None, user.person_id}:
        return task.completed_by is not None
    document = find_document(read.session, task.business_key or "")
    return document is not None and classify_reader(user.actor.capacity, document) is Reader.OWN


def _minutes_to_correct(read: Reading, user: SignedIn, task: Task) -> Task | None:
    """Return the consultation's completed minutes task if the user completed it and can still reopen it."""
    process_id, element_id = HOLD_MEETING_STEP
    plan = find_document(read.session, task.business_key or "") if task.process_id == process_id else None
    steps = STEPS.of(read.session, plan.id) if plan else ()
    if not any(step.element_id == element_id and step.actor == user.person_id for step in steps):
        return None
    criteria = TaskFilter(instance_id=task.instance_id, element_id=element_id, state=TaskState.COMPLETED)
    latest = read.tasks.find(criteria, order="ended", limit=1)
    return next((minutes for minutes in latest if why_not_withdraw_answer(read, minutes, user.actor) is None), None)


def reassignment_candidates(read: Reading, task: Task, user: SignedIn) -> people_picker.People:
    """Return the people to whom the user may reassign a task."""
    return people_picker.people_in(
        read,
        task.candidate_groups,
        persons=task.candidate_users,
        without=[user.person_id, *excluded_people(read.session, task)],
    )


def _explain_refusal(
    read: Reading, task: Task, error: EngineError | DomainError | None, other_position: Capacity | None
) -> str:
    """Explain why the user may not do a task that is offered to them, and what to do instead."""
    if isinstance(error, TaskAlreadyClaimed):
        return ""  # The page already shows who has the task.
    if isinstance(error, InstanceNotActive):
        return str(REASONS["instance_suspended"])
    if isinstance(error, OwnRequest | SecondAnswer):
        return f"{_(error.user_message)} {describe_other_signers(read, task)}"
    if isinstance(error, OwnWork):
        explanation = _("You wrote this, so you cannot sign it.")
        return f"{explanation} {describe_other_signers(read, task)}"
    if other_position is not None:
        return str(
            _("You have this task as %(position)s. Switch to that position to continue.", position=other_position.title)
        )
    return str(_("You no longer have permission to do this task. It returns to those who do."))


def _other_position(user: SignedIn, task: Task, error: EngineError | DomainError | None) -> Capacity | None:
    """Return another position in which the user may do a task that the current position does not allow."""
    if error is None or isinstance(error, TaskAlreadyClaimed | OwnWork | InstanceNotActive):
        return None
    return next((capacity for capacity in user.capacities if task.is_offered_to(user.person_id, capacity.groups)), None)


def back_fields(back: Mapping[str, str]) -> Markup:
    """Return the hidden fields that remember from which list the task was opened."""
    parts = [
        Markup('<input type="hidden" name="back_{}" value="{}">').format(name, value) for name, value in back.items()
    ]
    return Markup("").join(parts)


def _find_diagram_step(read: Reading, task: Task) -> Step | None:
    steps = steps_of(read.deployments.xml(task.definition_id), task.process_id)
    return next((step for step in steps if step.element_id == task.element_id), None)
