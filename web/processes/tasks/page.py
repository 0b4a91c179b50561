"""Assembles the task page: what is asked, what was typed, what may be done, and what it is about."""

from __future__ import annotations

import datetime as dt
import secrets
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

import structlog
from flask import url_for
from flask_babel import gettext as _
from markupsafe import Markup

from engine import EngineError, Task, TaskAlreadyClaimed, TaskFilter, TaskState
from web.core.composition import Reading, composition, directory, evaluate
from web.core.display.acting_orders import acting_words
from web.core.display.diagrams import Step, steps_of
from web.core.forms import people_picker
from web.core.forms.form_dates import days_of_task
from web.core.help.task_guides import guide_url
from web.core.http.submitted_forms import brought_back
from web.core.permissions.partner_masking import an_invited_office, is_anothers_opinion, veil_for
from web.core.task_forms import BoundForm, FormSchemaError, TaskForm, parse_form, told
from web.core.task_forms.record_search import Lookup
from web.core.task_forms.translation import translated_form
from web.core.task_panels.registry import Subject
from web.core.task_panels.slots import Contribution, Slots, fill_slots
from web.core.text.formatting import bangkok_date
from web.core.users.current_user import Capacity, SignedIn
from web.processes.tasks.assignees import holders_of
from web.processes.tasks.form_drafts.merging import base_of_form
from web.processes.tasks.form_drafts.others_drafts import OthersDraft, is_anothers, offer_of
from web.processes.tasks.form_drafts.rows import Earlier, brought_along, earlier_draft, left_behind
from web.processes.tasks.form_drafts.store import Draft, find_draft
from web.processes.tasks.form_drafts.unsent_answers import given_in, is_unsent, not_recorded
from web.processes.tasks.page_sections.answers import Answers, answers_of
from web.processes.tasks.page_sections.case_numbers import matter_numbers
from web.processes.tasks.page_sections.handover_forms import for_handover
from web.processes.tasks.page_sections.history_and_diagram import own_slots
from web.processes.tasks.page_sections.newer_drafts import NewerDraft, newer_beside, with_new_editions
from web.processes.tasks.page_sections.older_forms import schema_of
from web.processes.tasks.page_sections.other_signers import before_own_work, own_work_elsewhere, who_else_signs
from web.processes.tasks.page_sections.panel_answers import without_answers_beside, without_words_of_others
from web.processes.tasks.page_sections.recorded_decisions import RecordedInTask, recorded_of
from web.processes.tasks.page_sections.required_files import Lacking, edition_choice, lacking_of
from web.processes.tasks.page_sections.substance_question import with_substance_question
from web.processes.tasks.page_sections.withdrawn import after_a_skip, why_withdrawn
from workflows.core.calendar import late_from
from workflows.deadlines.due_dates import is_paused
from workflows.deadlines.due_dates.queries import when_they_came
from workflows.organization.authority import OwnWork
from workflows.organization.positions.capacities import holders_of_any
from workflows.organization.roles import unit_of
from workflows.plans.access.edition_access import Reader, reader_of
from workflows.plans.access.masked_variables import masked_variables
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.editions.required_files import MINUTES
from workflows.plans.handover.shown_content import Shown, offered_of, shown_by, write_shown

log = structlog.get_logger("web.tasks")
Typed = Mapping[str, Sequence[str]]


@dataclass(slots=True)
class TaskPageView:
    """Everything that the task template shows."""

    task: Task
    now: dt.datetime
    subject: Subject | None
    working_days: int | None
    came: dt.datetime
    holder: str
    completed_by: str
    is_open: bool
    is_mine: bool
    acting: str  # by which order, or for whom, the holder acts
    is_paused: bool  # an order lets its time stand still
    can_claim: bool
    can_release: bool
    refused: str  # why somebody whose work it is may not do it now
    seat: Capacity | None  # in which of their other positions they may
    step: Step | None
    form: BoundForm | None
    form_problem: bool
    once: str
    draft_version: int
    guide_url: str
    handing: Lookup | None  # to whom it can be given, where it can
    is_alone: bool  # nobody else may do it
    back: Mapping[str, str]  # the list from which the task was opened
    back_fields: Markup
    slots: Slots = field(default_factory=Slots)
    shown: tuple[Shown, ...] = ()  # the editions on which it decides
    offered: tuple[Shown, ...] = ()  # those of which it sends one on
    newer: NewerDraft | None = None  # than the edition on which it decides
    sent_base: str | None = None  # of the page that was sent, while what another window has saved is not in it
    lacking: Lacking | None = None  # what an edition that it sends on still needs
    will_not_sign: str = ""  # what it sends on, in another position of the same person
    can_take_back: bool = False  # what this person has finished
    looked_at: str = ""  # the mark of the page that was sent: it holds until its reader is told of a change
    conflict: str = ""
    in_the_way: Sequence[str] = ()  # why the task was not finished
    kept: list[tuple[str, str]] = field(default_factory=list)
    answers: Answers | None = None  # with what it was finished, for whoever does such work, and the plan's unit
    recorded: RecordedInTask | None = None  # what a body has decided in it
    withdrawn: str = ""  # why it is no longer needed
    recourse: Sequence[str] = ()  # what can be done where it was skipped
    matter: str = ""  # its number
    earlier: Earlier | None = None  # what the reader had typed when this step was withdrawn
    draft: Draft | None = None  # with which the form begins
    others_draft: OthersDraft | None = None  # with which it does not
    minutes: Task | None = None  # those that led to it, while the reader can take them back

    @property
    def can_act(self) -> bool:
        """Tell whether the reader may fill in and submit the form, with or without having claimed the task."""
        return self.is_mine or self.can_claim

    @property
    def is_done(self) -> bool:
        """Tell whether somebody has finished the task."""
        return self.task.state is TaskState.COMPLETED

    @property
    def mark(self) -> str:
        """What the page carries of the editions that it shows, so that these are decided on or sent."""
        told_of = [self.newer.mark] if self.newer else []
        if self.looked_at:
            return with_new_editions(self.looked_at, self.offered)
        return " ".join([write_shown(self.shown or self.offered), *told_of])

    @property
    def draft_base(self) -> str:
        """What the page carries of the answers with which it began, so that its own changes are known later."""
        return base_of_form(self.form) if self.sent_base is None else self.sent_base


def read_form(read: Reading, task: Task, *, for_page: bool = True) -> TaskForm | None:
    """Return the form of a task, None when its step has none.

    Without `for_page`, the question about the substance stays the checkbox that other clients submit.

    Raises:
        FormSchemaError: The stored form cannot be shown.
    """
    if not task.form_id:
        return None
    schema = translated_form(schema_of(task.form_id, read.deployments.form(task.definition_id, task.form_id)))
    schema = for_handover(read, task, schema, for_page=for_page)
    panels = composition().panels
    return TaskForm(
        with_substance_question(schema) if for_page else schema,
        evaluate=evaluate,
        today=bangkok_date(read.now),
        references=lambda kind: panels.references(read, task, kind),
        widgets=lambda kind: panels.widget(read, task, kind),
        days=days_of_task(read, task),
    )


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
    """Return what the page shows; `bound` is a form that has just been refused, `chosen` are records by kind."""
    read.prepare_reads()
    does_it = task.is_offered_to(user.person_id, user.actor.groups) or task.assignee == user.person_id
    # Who only waits for it reads no unfinished text.
    draft, others_draft = _drafts(read, task, user) if does_it else (None, None)
    form, problem = bound, False
    is_open = task.state in {TaskState.CREATED, TaskState.ASSIGNED}
    has_it = is_open and task.assignee == user.person_id
    refused = read.tasks.refusal("complete" if has_it else "claim", task, user.actor) if is_open and does_it else None
    refused = own_work_elsewhere(read, task, user) if is_open and not does_it else refused
    can_act = is_open and does_it and refused is None
    is_mine = has_it and can_act
    seat = _other_seat(user, task, refused)
    earlier = earlier_draft(read, task, user.person_id) if is_open and does_it else None
    veil = veil_for(read, task.business_key)
    hides_giver = veil is not None and is_anothers_opinion(task)
    if form is None and is_open and (does_it or veil is None):  # the forms of others begin with names
        try:
            form = _open_form(read, task, draft, chosen, earlier, masked=not does_it)
        except FormSchemaError:
            log.exception("form_unreadable", form_id=task.form_id, definition_id=task.definition_id)
            problem = True
    if form is not None and is_open:
        _note_rows(read, task, form)
        if earlier is not None:
            earlier.left = left_behind(form, earlier)
    recorded = recorded_of(read, user, task) if does_it else None
    able = (
        holders_of_any(read.session, task.candidate_groups, read.now) if is_open and (task.assignee or opened) else []
    )
    names = directory().names_then(read.session, [task.completed_by] if task.completed_by else [])
    # Read before the contributions: what changes in between is then refused, and does not pass unseen.
    shown = shown_by(read.session, task) if is_open else ()
    newer = newer_beside(read, task, shown) if can_act else None
    sends = can_act and not shown and edition_choice(form) is not None
    offered = offered_of(read.session, task.business_key or "") if sends else ()
    came = when_they_came(read.session, [task])[task.id]
    contributions = composition().panels.of(read, task)
    withdrawn = why_withdrawn(read, task)
    if veil is not None:  # what stands beside their own work is for them, or was veiled by its room
        contributions, withdrawn = contributions if does_it else veil.through(contributions), veil.over(withdrawn)
    page = TaskPageView(
        task=task,
        now=read.now,
        subject=composition().panels.subjects(read, [task.business_key]).get(task.business_key)
        if task.business_key
        else None,
        working_days=directory().day_counter(read.session, read.now)(
            late_from(task.due_at, came), unit_of(task.candidate_groups)
        ),
        came=came,
        holder=holders_of(read, [task], reader=user)[task.id],
        completed_by=an_invited_office() if hides_giver else names.at(task.completed_by, task.ended_at),
        is_open=is_open,
        is_mine=is_mine,
        acting="" if hides_giver else acting_words(read, task, able),
        is_paused=is_open and task.due_at is None and is_paused(read.session, task.id),
        can_claim=can_act and not has_it,
        can_release=is_mine,
        refused=_refusal(read, task, refused, seat) if refused is not None else "",
        seat=seat,
        step=_step(read, task),
        form=form,
        form_problem=problem,
        once=secrets.token_urlsafe(16),
        draft_version=draft.version if draft else 0,
        guide_url=guide_url(task.process_id, task.element_id),
        handing=Lookup(colleagues(read, task, user)) if can_act else None,
        is_alone={*task.candidate_users, *(one.person for one in able)} <= {user.person_id},
        back=back,
        back_fields=back_fields(back),
        shown=shown,
        offered=offered,
        newer=newer,
        lacking=lacking_of(read, task, form) if can_act else None,
        will_not_sign=before_own_work(read, task, user) if sends else "",
        can_take_back=_can_take_back(read, user, task),
        answers=_answers(read, task, masked=not does_it)
        if not recorded and (does_it or _reads_answers(read, user, task))
        else None,
        recorded=recorded,
        kept=_kept(read, task, draft) if draft and draft.person_id == user.person_id else [],
        earlier=earlier,
        draft=draft,
        others_draft=others_draft,
        minutes=_minutes_to_correct(read, user, task) if is_open and does_it else None,
        withdrawn=withdrawn,
        recourse=after_a_skip(read, task),
        matter=matter_numbers(read, [task]).get(task.id, ""),
    )
    edition = [Contribution("tasks/slots/edition.html")] if page.lacking else []
    page.slots = fill_slots(task, [*contributions, *edition, own_slots(read, task, veil)], opened=opened, page=page)
    return page


def _drafts(read: Reading, task: Task, user: SignedIn) -> tuple[Draft | None, OthersDraft | None]:
    """Return the draft with which a form begins, or that which is only offered."""
    draft = find_draft(read.session, task.id)
    if draft is None or draft.person_id == user.person_id or task.ended_at is not None:
        return draft, None
    form = _readable(read, task)
    if form is not None and is_anothers(read, task, form, draft, user.person_id):
        return None, offer_of(read, task, form, draft)
    return draft, None


def _note_rows(read: Reading, task: Task, form: BoundForm) -> None:
    rows = [control for control in form.walk() if control.row and control.base.get("plan_key")]
    notes = composition().panels.row_notes(read, task) if rows else {}
    for row in rows:
        row.note = notes.get(str(row.base["plan_key"]), "")


def _reads_answers(read: Reading, user: SignedIn, task: Task) -> bool:
    """Tell whether somebody gave the answers of a task, or is of the plan's unit, from which nothing is kept."""
    if task.completed_by in {None, user.person_id}:
        return task.completed_by is not None
    document = find_document(read.session, task.business_key or "")
    return document is not None and reader_of(user.actor.capacity, document) is Reader.OWN


def _answers(read: Reading, task: Task, *, masked: bool) -> Answers | None:
    given = given_in(read, task)
    form = _readable(read, task) if given is not None else None
    known = {**task.variables, **(given or {})}
    return answers_of(form.answered(masked_variables(task.process_id, known) if masked else known)) if form else None


def _kept(read: Reading, task: Task, draft: Draft) -> list[tuple[str, str]]:
    form = _readable(read, task) if is_unsent(task, draft) else None
    return not_recorded(read, task, form, draft) if form else []


def _readable(read: Reading, task: Task) -> TaskForm | None:
    try:
        return read_form(read, task)
    except FormSchemaError:
        log.exception("form_unreadable", form_id=task.form_id, definition_id=task.definition_id)
        return None


def _can_take_back(read: Reading, user: SignedIn, task: Task) -> bool:
    if task.state is not TaskState.COMPLETED or task.completed_by != user.person_id:
        return False
    return read.reopenings.refusal(task.id, user.actor) is None


def _minutes_to_correct(read: Reading, user: SignedIn, task: Task) -> Task | None:
    process_id, element_id = MINUTES
    if task.process_id != process_id:
        return None
    done = TaskFilter(instance_id=task.instance_id, element_id=element_id, state=TaskState.COMPLETED)
    return next((one for one in read.tasks.find(done, order="ended", limit=1) if _can_take_back(read, user, one)), None)


def colleagues(read: Reading, task: Task, user: SignedIn) -> people_picker.People:
    """Return to whom somebody may give a task."""
    return people_picker.people_in(read, task.candidate_groups, persons=task.candidate_users, without=[user.person_id])


def _refusal(read: Reading, task: Task, refused: EngineError, seat: Capacity | None) -> str:
    """Return in words why somebody may not do a task that is theirs to do, and what to do instead."""
    if isinstance(refused, TaskAlreadyClaimed):
        return ""  # who has it stands above
    if isinstance(refused, OwnWork):
        own = _("You wrote this, so you cannot sign it.")
        return f"{own} {who_else_signs(read, task)}"
    if seat is not None:
        return str(_("You have this task as %(position)s. Switch to that position to continue.", position=seat.title))
    return str(_("You no longer have permission to do this task. It returns to those who do."))


def _other_seat(user: SignedIn, task: Task, refused: EngineError | None) -> Capacity | None:
    """Return the position in which somebody may do a task that they may not do in the present one."""
    if refused is None or isinstance(refused, TaskAlreadyClaimed | OwnWork):
        return None
    return next((held for held in user.capacities if task.is_offered_to(user.person_id, held.groups)), None)


def describe_typed(form: TaskForm, variables: Mapping[str, object], typed: Typed | None) -> list[tuple[str, str]]:
    """Return what was typed as label and text, for keeping and for comparing."""
    return told(form.open(variables, typed))


def back_fields(back: Mapping[str, str]) -> Markup:
    """Return the hidden fields that remember from which list the task was opened."""
    parts = [
        Markup('<input type="hidden" name="back_{}" value="{}">').format(name, value) for name, value in back.items()
    ]
    return Markup("").join(parts)


def _open_form(
    read: Reading,
    task: Task,
    draft: Draft | None,
    chosen: Mapping[str, str] | None,
    earlier: Earlier | None,
    *,
    masked: bool,
) -> BoundForm | None:
    form = read_form(read, task)
    if form is None:
        return _empty_form()
    proposed = composition().panels.proposed(read, task)
    known = form.without_decision(without_answers_beside(read, task, composition().panels.variables(read, task)))
    known = without_words_of_others(read, task, form.written_keys(), known)
    known = masked_variables(task.process_id, known) if masked else known
    refused = brought_back(url_for("tasks.complete", task_id=task.id))
    typed: Typed | None = form.keep_declared(refused) if refused else draft.typed if draft else None
    if typed is None and earlier is not None:
        fresh = form.open(known, chosen=chosen, proposed=proposed)
        brought = brought_along(fresh, earlier)
        typed = {**fresh.controls[0].shown, **brought} if brought else None
    opened = form.open(known, typed, chosen=chosen, proposed=proposed)
    shown = typed or (opened.controls[0].shown if opened.controls else {})
    if not (refused or masked) and (recorded := composition().panels.inputs(read, task, shown)):
        return form.open(known, {**shown, **recorded}, chosen=chosen, proposed=proposed)
    return opened


def _empty_form() -> BoundForm:
    """Return the form of a step that asks nothing: only the button."""
    return BoundForm(parse_form('{"id": "", "components": []}'), ())


def _step(read: Reading, task: Task) -> Step | None:
    steps = steps_of(read.deployments.xml(task.definition_id), task.process_id)
    return next((step for step in steps if step.element_id == task.element_id), None)
