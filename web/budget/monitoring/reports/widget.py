"""The form in which an office reports the progress of its projects.

It is used by the periodic report task, by the task that asks an office to act on an early warning, and by the year's
own report page. For each project, a hidden input "seen" holds fingerprints of the prefilled values, so that a
colleague's newer report can be detected.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final, NamedTuple

from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.budget.labels import more_errors_message
from saanphaen.web.budget.monitoring.reports import labels
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.pagination import PAGE_SIZE, Page, offset_page
from saanphaen.web.core.record_forms.versions import digest
from saanphaen.web.core.task_forms.numbers import with_commas
from saanphaen.web.core.task_forms.values import MAX_TEXTFIELD, RawInputs
from saanphaen.web.core.task_forms.widgets import WidgetState
from saanphaen.web.core.text.value_messages import INVALID_NUMBER
from saanphaen.web.core.text.years import format_years_in, reader_year, uses_common_era
from saanphaen.workflows.budget.monitoring.reports import form_input
from saanphaen.workflows.budget.monitoring.reports.money_input import (
    input_name,
    money_inputs,
    prefilled_payments,
    total_with_contracts,
)
from saanphaen.workflows.budget.monitoring.reports.queries import (
    ProjectProgress,
    ReportScope,
    all_progress,
    request_scope,
)
from saanphaen.workflows.budget.monitoring.reports.tasks import RECORD, REPORT, VARIABLE
from saanphaen.workflows.budget.monitoring.signals.commands import ACT_ON_WARNING, WARNING, projects_to_report
from saanphaen.workflows.budget.monitoring.visits.models import Photo
from saanphaen.workflows.budget.monitoring.visits.queries import report_photos
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.names.short_names import short_names
from saanphaen.workflows.core.numbers import format_plain
from saanphaen.workflows.core.typed_values.numbers import BAHT, parse_baht, parse_number, parse_percent

LIST_ID: Final = "report-list"
_PAGE_BUTTON: Final = "report_page"


class ReportPage(NamedTuple):
    """The projects that a long form shows at once, and the inputs of the others that the user has filled in."""

    number: Page
    form: ReportWidget  # Only this page's projects.
    kept_inputs: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class UnrecordableEntry:
    """Answers that cannot be recorded. The form keeps their inputs until the user agrees to leave them out."""

    name: str
    description: str
    inputs: Mapping[str, str]


@dataclass(slots=True)
class ReportWidget:
    """The task form widget `progress_report`, with a group of inputs for each project."""

    rows: Sequence[ProjectProgress]
    today: dt.date
    # Whether every project that owes a report needs an answer.
    complete: bool
    office: str | None = None  # The office whose name the form need not repeat.
    # The task variable that receives the answers.
    key: str = VARIABLE
    template: str = "monitoring/reports/_widget.html"
    # The task form's fields that are no longer required when this widget is shown.
    makes_optional: Collection[str] = ()
    photos: Mapping[int, Sequence[Photo]] = field(default_factory=dict)  # Today's uploads, by project id.
    owned: Sequence[ProjectProgress] = ()  # All of the office's projects, including those that `rows` omits.
    requested_page: str = ""  # Set by `turn_page`.

    def name(self, project_id: int | str, field_name: str) -> str:
        """Return the name of an input. All inputs of task forms begin with "v:"."""
        return f"v:{self.key}:{project_id}:{field_name}"

    def with_answered_rows(self, state: WidgetState) -> ReportWidget:
        """Return the form with the projects that left its list after the user had answered for them."""
        return replace(self, rows=ReportScope(self.rows, self.owned).recordable(self._typed_answers(state)))

    def for_editing(self, state: WidgetState) -> ReportWidget:
        """Return the form with all answered projects, after bringing the inputs of an older draft up to date."""
        answered = self.with_answered_rows(state)
        for row in answered.rows:
            self._update_saved_inputs(state, row)
        return answered

    def page(self, state: WidgetState) -> ReportPage:
        """Return the page that the user has asked for, or else the first one with an error or a question."""
        answered = self.for_editing(state)
        rows = answered.listed_rows(state)
        noted_ids = {name.split(":")[2] for name in state.notes}
        first_noted = next((index for index, row in enumerate(rows) if str(row.project.id) in noted_ids), 0)
        number = self.requested_page or str(first_noted // PAGE_SIZE + 1)
        page = offset_page(_PAGE_BUTTON, len(rows), values={_PAGE_BUTTON: number})
        shown = page.slice(rows)
        others = (*rows[: page.offset], *rows[page.offset + page.size :])
        kept = {name: text for row in others for name, text in self._edited_inputs(state, row).items()}
        return ReportPage(page, replace(answered, rows=shown) if others else answered, kept)

    def listed_rows(self, state: WidgetState) -> list[ProjectProgress]:
        """Return the projects that have inputs. A closed one has them only if it is answered."""
        return [row for row in self.rows if not row.closed or state.text(self.name(row.project.id, "answer"))]

    def turn_page(self, state: WidgetState, form_data: RawInputs) -> bool:
        """Return whether the user has only asked for another page, and then select it."""
        self.requested_page = "".join(form_data.get(_PAGE_BUTTON, ()))
        if self.requested_page:
            state.notice = _("Your answers on the other pages are kept. Nothing has been sent yet.")
            state.entries = [(LIST_ID, state.notice)]
            self._keep_only_sent_inputs(state)
        return bool(self.requested_page)

    def _keep_only_sent_inputs(self, state: WidgetState) -> None:
        """Make the inputs those that the new page will send, because a shared draft takes any difference as an edit."""
        page = self.page(state)
        shown = {str(row.project.id) for row in page.form.rows}
        others = {str(row.project.id) for row in self.listed_rows(state)} - shown
        prefix = f"v:{self.key}:"
        for name in state.inputs.keys() - page.kept_inputs.keys():
            if name.removeprefix(prefix).partition(":")[0] in others:
                del state.inputs[name]
        new_rows = [row for row in page.form.rows if not self.has_inputs(state, row.project.id)]
        state.inputs |= replace(self, rows=new_rows).defaults()

    def has_inputs(self, state: WidgetState, project_id: int) -> bool:
        """Return whether a project's fields were sent. A task's form drops those that are empty."""
        return any(self.name(project_id, field_name) in state.inputs for field_name in ("seen", "milestone"))

    def _edited_inputs(self, state: WidgetState, row: ProjectProgress) -> dict[str, str]:
        """Return all inputs of a project, unless they are as the form had filled them in."""
        key = row.project.id
        if not (self.has_inputs(state, key) or state.text(self.name(key, "answer"))):
            return {}
        names = [name for name in (*form_input.INPUTS, *_amount_inputs(row)) if self.name(key, name) in state.inputs]
        seen = state.text(self.name(key, "seen")).split()
        prefilled_names = {fingerprint.partition("=")[0] for fingerprint in seen}
        texts = {name: state.text(self.name(key, name)) for name in (*names, *prefilled_names)}
        is_edited = any(
            _input_fingerprint(name, text) not in seen if name in prefilled_names else text
            for name, text in texts.items()
        )
        if not is_edited:
            return {}
        return {self.name(key, name): state.text(self.name(key, name)) for name in (*names, "seen")}

    def unrecordable_entries(self, state: WidgetState) -> list[UnrecordableEntry]:
        """Return what was typed for projects and activities on which the office can no longer report."""
        rows = {str(row.project.id): row for row in self.with_answered_rows(state).rows}
        names = {str(row.project.id): row.project.name for row in (*self.owned, *self.rows)}
        entries = []
        for key, answers in self._typed_answers(state).items():
            if unrecordable := _unfunded_amounts(rows[key], answers) if key in rows else answers:
                name = names.get(key) or _("A project that does not belong to your office")
                inputs = {self.name(key, field_name): value for field_name, value in unrecordable.items()}
                entries.append(UnrecordableEntry(name, _describe_answers(unrecordable), inputs))
        return entries

    def can_repeat(self, row: ProjectProgress) -> bool:
        """Return whether "Same as before" is offered."""
        return form_input.can_repeat(row.status, self.today)

    def needs_update(self, row: ProjectProgress) -> bool:
        """Return whether an update is the only possible answer, so that the form offers no choice."""
        is_required = row.waiting if self.complete else len(self.rows) == 1
        return is_required and not self.can_repeat(row)

    def shows_texts(self, state: WidgetState, row: ProjectProgress) -> bool:
        """Return whether a project's optional texts are expanded, because one has content or an error."""
        names = (self.name(row.project.id, field_name) for field_name in form_input.TEXTS)
        return any(state.text(name) or name in state.notes for name in names)

    def short_names(self) -> dict[str, str]:
        """Return the short form of each project's and activity's name. A single project keeps its whole name."""
        activities = (activity.name for row in self.rows for activity in row.activities)
        projects = [row.project.name for row in self.rows]
        names = short_names([*projects, *activities])
        if len(projects) == 1:
            names[projects[0]] = projects[0]
        return names

    def milestones(self, row: ProjectProgress) -> list[str]:
        """Return the milestones that fit a project."""
        fitting = form_input.milestones_for(form_input.kind_of_work(row), row.status)
        return [milestone for milestone in labels.MILESTONES if milestone in fitting]

    def inputs_of(self, value: object) -> dict[str, list[str]]:
        """Return the inputs that show submitted answers."""
        answers = mapping(value).items()
        return {
            self.name(key, field_name): [text(mapping(project_answers), field_name)]
            for key, project_answers in answers
            for field_name in mapping(project_answers)
        }

    def defaults(self) -> dict[str, list[str]]:
        """Return the inputs of the first page, prefilled with the latest known values.

        The answer, the earlier outputs and an expected end that has passed are left empty.
        """
        open_rows = [row for row in self.rows if not row.closed]
        values_by_project = {}
        for row in open_rows[:PAGE_SIZE] if len(open_rows) > PAGE_SIZE else self.rows:
            prefilled = self._prefilled_inputs(row)
            values_by_project[str(row.project.id)] = prefilled | {
                "seen": " ".join(_input_fingerprint(field_name, value) for field_name, value in prefilled.items())
            }
        return {name: texts for name, texts in self.inputs_of(values_by_project).items() if texts[0]}

    def submit(self, state: WidgetState, form_data: RawInputs) -> None:
        """Validate the inputs of a task. A client without these inputs can still answer a warning in text."""
        has_inputs = any(name.startswith(f"v:{self.key}:") for name in form_data)
        has_text = any("".join(form_data.get(f"v:{key}", ())).strip() for key in self.makes_optional)
        if not self.turn_page(state, form_data) and (has_inputs or not has_text):
            self.read(state)

    def read(self, state: WidgetState) -> form_input.ReportFormReply:
        """Return the reports, and attach each error to its input.

        Without errors, attach the questions, which ask the user to confirm unlikely or conflicting values, and to
        leave out the entries that cannot be recorded.
        """
        reply = self.for_editing(state).read_rows(state)
        if not reply.problems and (entries := self.unrecordable_entries(state)):
            question = _(
                "These entries cannot be recorded, because the work was cancelled, lost its budget or passed to "
                "another office: %(entries)s. Send the report without them?",
                entries="; ".join(f"{entry.name} ({entry.description})" for entry in entries),
            )
            state.entries = [*state.entries, ("report-unrecordable", question)]
            state.question = f"{state.question} {question}".strip()
        return reply

    def read_rows(self, state: WidgetState) -> form_input.ReportFormReply:
        """Validate the inputs of the listed projects only."""
        conflicts = {
            (row.project.id, field_name): "conflict"
            for row in self.rows
            for field_name in self._merge_newer_values(state, row)
        }
        state.value = {
            str(row.project.id): answers for row in self.rows if (answers := self._submitted_answers(state, row))
        }
        reply = form_input.read_report_form(self.rows, state.value, self.today, require_all=self.complete)
        reply.questions |= conflicts
        rows = {row.project.id: row for row in self.rows}
        names = self.short_names()
        entries = []
        asked_about_lapse: set[int] = set()
        for (project_id, field_name), code in (reply.problems or reply.questions).items():
            row = rows[project_id]
            is_unreadable = code == "no_percent" and parse_percent(state.text(self.name(project_id, "percent"))) is None
            message = str(INVALID_NUMBER) if is_unreadable else self._message(state, row, field_name, code)
            state.notes[self.name(project_id, field_name)] = message
            if code == "lapsed":  # One question covers all of a project's amounts.
                if project_id in asked_about_lapse:
                    continue
                asked_about_lapse.add(project_id)
            entries.append(
                (
                    f"report-{project_id}-{field_name}",
                    f"{names[row.project.name]}: {message}" if len(rows) > 1 else message,
                )
            )
        state.entries = self._entries_of_page(state, entries, are_errors=bool(reply.problems))
        if reply.problems:
            state.error = entries[0][1]
        elif reply.questions:
            state.question = " ".join(message for _html_id, message in entries)
        return reply

    def _entries_of_page(
        self, state: WidgetState, entries: Sequence[tuple[str, str]], *, are_errors: bool
    ) -> list[tuple[str, str]]:
        """Only count the errors on other pages. Their questions stay, because one answer confirms them all."""
        shown = tuple(f"report-{row.project.id}-" for row in self.page(state).form.rows)
        here = [entry for entry in entries if entry[0].startswith(shown)]
        elsewhere = [(LIST_ID, message) for html_id, message in entries if not html_id.startswith(shown)]
        if are_errors and here and elsewhere:
            elsewhere = [(LIST_ID, more_errors_message(len(elsewhere)))]
        return [*here, *elsewhere]

    def lines(self, state: WidgetState) -> Iterator[tuple[str, str]]:
        """Return each answered project with its answers."""
        for row in self.with_answered_rows(state).rows:
            if answers := self._submitted_answers(state, row):
                yield row.project.name, _describe_answers(answers)
        if not self.complete:  # An ended task shows everything that was typed.
            yield from ((entry.name, entry.description) for entry in self.unrecordable_entries(state))

    def _typed_answers(self, state: WidgetState) -> dict[str, dict[str, str]]:
        """Return the inputs of each answered project by its id, whether or not the form still lists it."""
        prefix = f"v:{self.key}:"
        typed: dict[str, dict[str, str]] = {}
        for name in state.inputs:
            key, _separator, field_name = name.removeprefix(prefix).partition(":")
            if name.startswith(prefix) and state.text(self.name(key, "answer")):
                typed.setdefault(key, {})[field_name] = state.text(name)
        return typed

    def _update_saved_inputs(self, state: WidgetState, row: ProjectProgress) -> None:
        """Replace the amounts of a draft from version 1.0.0 with totals. One that is still as prefilled is dropped."""
        project_id = row.project.id
        prefilled = state.text(self.name(project_id, "seen")).split()
        for activity in row.activities:
            field_name = input_name(activity, "contracted")
            if self.name(project_id, field_name) not in state.inputs:
                continue
            typed = state.text(self.name(project_id, field_name))
            del state.inputs[self.name(project_id, field_name)]
            if typed and _input_fingerprint(field_name, typed) not in prefilled:
                total_name = self.name(project_id, input_name(activity, "total"))
                state.inputs[total_name] = [state.text(total_name) or total_with_contracts(activity, typed)]

    def _prefilled_inputs(self, row: ProjectProgress) -> dict[str, str]:
        """Return the text of each input that the form fills in."""
        status = row.status
        inputs = {name: getattr(status, name, None) or "" for name in ("milestone", "obstacles", "risks")}
        inputs["percent"] = "" if status is None or status.percent is None else str(status.percent)
        end = None
        if status and self.can_repeat(row):
            end = status.finished_on or status.expected_end
        inputs["expected_end"] = f"{end.day}/{end.month}/{reader_year(end.year)}" if end else ""
        for activity in row.activities:
            inputs[input_name(activity, "paid")] = format_baht(prefilled_payments(activity))
        return inputs

    def _merge_newer_values(self, state: WidgetState, row: ProjectProgress) -> list[str]:
        """Put newer stored values into the inputs that the user did not change.

        Return the inputs in conflict, which both the user and someone else have changed.
        """
        project_id = row.project.id
        seen_versions = {
            version.partition("=")[0]: version for version in state.text(self.name(project_id, "seen")).split()
        }
        conflicts = []
        for field_name, stored_text in self._prefilled_inputs(row).items():
            current = _input_fingerprint(field_name, stored_text)
            submitted = _input_fingerprint(field_name, state.text(self.name(project_id, field_name)))
            if submitted == seen_versions.get(field_name):
                state.inputs[self.name(project_id, field_name)] = [stored_text]
                seen_versions[field_name] = current
            elif stored_text and current not in (submitted, seen_versions.get(field_name, current)):
                conflicts.append(field_name)
        if seen_versions:
            state.inputs[self.name(project_id, "seen")] = [" ".join(seen_versions.values())]
        return conflicts if state.text(self.name(project_id, "answer")) == form_input.CHANGED else []

    def _message(self, state: WidgetState, row: ProjectProgress, field_name: str, code: str) -> str:
        if code == "conflict":
            stored_text = self._prefilled_inputs(row)[field_name]
            value = labels.MILESTONES[stored_text] if field_name == "milestone" else stored_text
            return str(
                _("“%(value)s” was recorded after you opened this form. Should your entry replace it?", value=value)
            )
        amount = money_inputs(row.activities).get(field_name)
        typed = parse_baht(state.text(self.name(row.project.id, field_name))) if amount else None
        return labels.amount_message(code, *amount, typed or 0) if amount else str(labels.PROBLEMS[code])

    def _submitted_answers(self, state: WidgetState, row: ProjectProgress) -> dict[str, str]:
        changed = state.text(self.name(row.project.id, "answer")) == form_input.CHANGED
        parts = form_input.INPUTS if changed else ("answer",)
        answers = {
            field_name: input_text
            for field_name in parts
            if (input_text := state.text(self.name(row.project.id, field_name)))
        }
        for field_name in answers.keys() & {"expected_end", "paid_on"} if uses_common_era() else ():
            answers[field_name] = _in_buddhist_era(answers[field_name])
        for field_name in _amount_inputs(row) if changed else ():
            if (name := self.name(row.project.id, field_name)) in state.inputs:
                baht = parse_number(state.text(name), BAHT)
                answers[field_name] = state.text(name)[:MAX_TEXTFIELD] if baht is None else format_plain(baht)
        return answers


def _in_buddhist_era(date: str) -> str:
    """Return a date such as 30/9/2027 as it is stored, whatever the language of the form was."""
    return re.sub(r"(?<=/)20[0-9]{2}$", lambda year: str(to_buddhist_year(int(year[0]))), date)


def _input_fingerprint(field_name: str, value: str) -> str:
    """Return a fingerprint of an input's value that ignores spaces, thousands separators and the era."""
    if field_name == "expected_end":
        value = _in_buddhist_era(value)
    return f"{field_name}={digest(''.join(value.replace(',', '').split()))}"


def _amounts(answers: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the name of each filled money input, with its key in `labels.ANSWERED_AMOUNTS`."""
    for field_name, value in answers.items():
        if value and (name := field_name.partition("-")[0]) in labels.ANSWERED_AMOUNTS:
            yield field_name, name


def _amount_inputs(row: ProjectProgress) -> list[str]:
    return [input_name(activity, name) for activity in row.activities for name in labels.ANSWERED_AMOUNTS]


def _unfunded_amounts(row: ProjectProgress, answers: Mapping[str, str]) -> dict[str, str]:
    """Return the amounts of an update whose activities have no budget any more."""
    funded = _amount_inputs(row)
    return {
        field_name: answers[field_name]
        for field_name, _name in _amounts(answers)
        if answers["answer"] == form_input.CHANGED and field_name not in funded and parse_baht(answers[field_name]) != 0
    }


def _describe_answers(answers: Mapping[str, str]) -> str:
    if answers.get("answer") == form_input.SAME:
        return str(_("Same as before"))
    return " · ".join(filter(None, _answer_texts(answers)))


def _answer_texts(answers: Mapping[str, str]) -> Iterator[str]:
    yield str(labels.MILESTONES.get(answers.get("milestone", ""), ""))
    if (percent := parse_percent(answers.get("percent", ""))) is not None:
        yield f"{format_plain(percent)}%"
    yield format_years_in(answers.get("expected_end", ""))
    for field_name, name in _amounts(answers):
        yield f"{labels.ANSWERED_AMOUNTS[name]}: {with_commas(answers[field_name])}"
    if answers.get("paid_on"):
        yield ": ".join((_("Date of the amounts"), format_years_in(answers["paid_on"])))
    yield from (f"{label}: {answers[name]}" for name, label in labels.TEXTS.items() if answers.get(name))


def build_report_widget(read: Reading, scope: ReportScope, *, require_all: bool) -> ReportWidget:
    """Return the form for some projects, with the photographs that were sent for them today."""
    today = day_of(read.now)
    rows = scope.listed
    owners = {row.project.owner for row in rows}
    office = owners.pop() if len(owners) == 1 else None
    photos = report_photos(read.session, [row.project.id for row in rows], today)
    return ReportWidget(rows, today, require_all, office or None, photos=photos, owned=scope.owned)


def report_widget_for_task(read: Reading, task: Task) -> ReportWidget | None:
    """Return the form of a task. An ended task also shows projects that have since been cancelled."""
    if WARNING.action_of(read, task) == ACT_ON_WARNING:
        return _warning_widget(read, task)
    request = REPORT.record_of_task(read.session, task)
    today = day_of(read.now)
    if request is None or REPORT.action_of(read, task) != RECORD:
        return None
    if task.ended_at is None:
        return build_report_widget(read, request_scope(read.session, request, today), require_all=True)
    rows = all_progress(read.session, request.year_id, today)
    return ReportWidget([row for row in rows if request.office in ("", row.project.owner)], today, complete=False)


def _warning_widget(read: Reading, task: Task) -> ReportWidget | None:
    decision = WARNING.record_of_task(read.session, task)
    scope = projects_to_report(read.session, decision, day_of(read.now)) if decision else None
    if scope is None or not scope.owned:
        return None
    widget = build_report_widget(read, scope, require_all=task.ended_at is None)
    widget.makes_optional = ("comment",) if scope.listed else ()
    return widget
