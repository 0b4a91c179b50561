"""Fills the form for a consultation meeting's minutes with late invitees and the check-in results.

A task form's inputs are named `v:<field>`, or `v:<list>:<row>:<field>` in a list. A row's ID is `s<index>` for a row
that the task supplied and `n<number>` for an added one. A walk-in is a person who came without an invitation.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import count

from flask import has_request_context, request
from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.task_forms.checks import QUESTIONS, field_warning
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.years import reader_year
from saanphaen.web.participation.invitations.page import MeetingPage
from saanphaen.web.participation.stakeholders.layout import unit_frame
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.form_values import mapping, time_of_day
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.participation.invitations.queries import (
    InviteeRecords,
    check_in_day,
    headcount,
    list_invitees,
    list_walk_ins,
    name_key,
)
from saanphaen.workflows.participation.opinions.rounds import Round, find_round_of_instance
from saanphaen.workflows.participation.stakeholders.office_holders import posts_at
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.plans.consultation.consultations import attendance_row
from saanphaen.workflows.plans.editions.required_files import HOLD_MEETING_STEP
from saanphaen.workflows.plans.states import Presence
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers

_UNINVITED_ROWS_INPUT = "v:uninvited:row"
_START_TIME_INPUT = "v:began_at:time"


def install_panels(panels: Panels) -> None:
    """Register the contributions to the task for the minutes."""
    panels.contribute(_slots, order=2, details=[])
    panels.add_live_variables(*HOLD_MEETING_STEP, _current_invitees)
    panels.add_inputs(*HOLD_MEETING_STEP, _inputs_from_check_in)


def _round_of(read: Reading, task: Task) -> Round | None:
    is_minutes = (task.process_id, task.element_id) == HOLD_MEETING_STEP and task.ended_at is None
    return find_round_of_instance(read.session, task.instance_id) if is_minutes else None


def _slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the headcount, a link to the meeting and suggestions for its chair."""
    round_ = _round_of(read, task)
    if (
        round_ is None
        or not round_.consultation.meeting_date
        or not current_access(ParticipationAccess).may_write(round_.document.unit)
    ):
        return None
    url = MeetingPage(unit_frame(round_.document.unit), round_).url("show")
    posts = posts_at(read.session, round_.document.unit, read.now)
    chairs = [f"{name} {post.title}" for post in posts for name in post.names]
    context = {"url": url, "chairs": chairs, **headcount(read.session, round_.id)._asdict()}
    return Contribution("invitations/slots/minutes.html", context)


def _current_invitees(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the form's rows, and a question if the submitted form contradicts the check-in."""
    round_ = _round_of(read, task)
    if round_ is None or not (invited := list_invitees(read.session, round_.id)):
        return {}
    form_data = request.form.to_dict(flat=False) if has_request_context() else {}
    rows = [attendance_row(invitee.invitation) for invitee in invited]
    for index, (row, invitee) in enumerate(zip(rows, invited, strict=True)):
        representative = invitee.attending_representative
        if representative and form_data.get(_status_field(index)) in (None, [Presence.REPRESENTED]):
            row["representative"] = representative  # the minutes keep only the names of those who came
    variables: dict[str, object] = {"invited": rows}
    if _status_field(0) not in form_data:
        return variables
    differing = [
        invitee.invitation.name
        for invitee, (name, presence) in zip(invited, _presence_inputs(invited).items(), strict=False)
        if form_data.get(name) != presence
    ]
    listed_names = _uninvited_names(form_data)
    differing += [
        walk_in.name for walk_in in list_walk_ins(read.session, round_.id) if name_key(walk_in.name) not in listed_names
    ]
    if differing:
        message = _(
            "The attendance differs from the check-in for: %(names)s. Is this form correct?",
            names=shortened(", ".join(differing), 400),
        )
        variables[QUESTIONS] = [field_warning("summary", message)]
    return variables


def _inputs_from_check_in(read: Reading, task: Task, draft: DraftAnswers) -> DraftAnswers:
    """Return the inputs that the check-in fills. An arrival replaces "absent" in an earlier draft, and nothing else."""
    round_ = _round_of(read, task)
    if round_ is None:
        return {}
    invited = list_invitees(read.session, round_.id)
    inputs = {
        name: presence
        for name, presence in _presence_inputs(invited).items()
        if set(draft.get(name, ())) <= {"", Presence.ABSENT}
    }
    if not any(draft.get("v:held_on:day", ())) and (day := check_in_day(invited)):
        parts = {"day": day.day, "month": day.month, "year": reader_year(day.year)}
        inputs |= {f"v:held_on:{part}": [str(number)] for part, number in parts.items()}
    is_as_planned = (check_in_day(invited) or day_of(read.now)) == round_.consultation.meeting_date
    start = time_of_day(mapping(task.variables.get("meeting")), "time")
    if start and is_as_planned and not any(draft.get(_START_TIME_INPUT, ())):
        inputs[_START_TIME_INPUT] = [f"{start:%H:%M}"]
    listed_names = _uninvited_names(draft)
    rows = [row for row in draft.get(_UNINVITED_ROWS_INPUT, ()) if any(draft.get(_uninvited_field(row, "name"), ()))]
    unused_row_ids = (f"n{number}" for number in count() if f"n{number}" not in rows)
    for walk_in in list_walk_ins(read.session, round_.id):
        if name_key(walk_in.name) not in listed_names:
            row = next(unused_row_ids)
            rows.append(row)
            inputs |= {
                _UNINVITED_ROWS_INPUT: rows,
                _uninvited_field(row, "name"): [walk_in.name],
                _uninvited_field(row, "sector"): [walk_in.sector],
            }
    return inputs


def _presence_inputs(invited: Sequence[InviteeRecords]) -> dict[str, list[str]]:
    """Return the presence input of each row, or nothing if the office did not check anybody in."""
    presences = [invitee.participation.presence for invitee in invited]
    return (
        {_status_field(row): [presence or Presence.ABSENT.value] for row, presence in enumerate(presences)}
        if any(presences)
        else {}
    )


def _uninvited_names(draft: DraftAnswers) -> set[str]:
    return {
        name_key(name)
        for row in draft.get(_UNINVITED_ROWS_INPUT, ())
        for name in draft.get(_uninvited_field(row, "name"), ())
    }


def _status_field(row: int) -> str:
    return f"v:attendance:s{row}:status"


def _uninvited_field(row: str, key: str) -> str:
    return f"v:uninvited:{row}:{key}"
