"""Reads the forms of a meeting."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress

from flask import request
from flask_babel import gettext as _

from web.core.composition import Reading, composition
from web.core.forms.confirm_questions import OpenQuestions, read_answers
from web.core.forms.page_forms import A_DUE_DATE, date_field, folded, page_form, schema, text_field
from web.core.task_forms import BoundForm, TaskForm
from web.core.task_forms.bound_form import Control
from web.core.task_forms.schema import FieldType
from web.processes.tasks.page import read_form
from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.form_values import as_day, text
from workflows.participation.committees.errors import InvalidClosingTime, InvalidEntry
from workflows.participation.committees.meetings import Schedule
from workflows.participation.committees.models import Meeting
from workflows.participation.committees.pending_items import Matter
from workflows.participation.committees.quorum_and_votes import Votes
from workflows.participation.committees.resolutions import supplied_answers

_MAX_DIGITS = 4


def numbers(name: str) -> list[int]:
    """Return the whole numbers that were submitted under a name, in Arabic or Thai digits."""
    typed = [one.strip() for one in request.form.getlist(name) if one.strip() not in {"", "-"}]
    if not all(one.isdecimal() and len(one) <= _MAX_DIGITS for one in typed):
        raise InvalidEntry(field=name)
    return [int(one) for one in typed]


def number(name: str) -> int:
    """Return a field's whole number. An empty field is zero."""
    return next(iter(numbers(name)), 0)


def votes() -> Votes | None:
    """Return the vote totals, or None if nothing was entered."""
    names = ("in_favour", "against", "abstained")
    if not any(map(numbers, (*names, "casting"))):
        return None
    in_favour, against, abstained = map(number, names)
    return Votes(in_favour, against, abstained, bool(number("casting")))


def closing_time() -> dt.time | None:
    """Return the closing time, typed as 12:30 or ๑๒.๓๐ น., or None if it is empty."""
    if not (typed := request.form.get("ends", "").strip()):
        return None
    if found := re.fullmatch(r"(\d{1,2})[:.]?(\d\d) ?(น\.?)?", typed):
        with suppress(ValueError):
            return dt.time(int(found[1]), int(found[2]))
    raise InvalidClosingTime(field="ends")


def schedule_form(read: Reading, *, is_new: bool) -> TaskForm:
    """Return the form for a meeting's time and place."""
    starts = {"type": "datetime", "subtype": "time", "key": "starts", "timeLabel": _("Starting time")}
    fields = [
        *([text_field("number", _("Meeting number"), longest=20)] if is_new else []),
        date_field("day", _("Day of the meeting"), within=A_DUE_DATE),
        {**starts, "validate": {"required": True}},
        text_field("place", _("Meeting place")),
        text_field("reason", _("Reason for short notice or postponement"), required=False),
    ]
    return page_form(read, schema("meeting", *fields))


def schedule_in(values: Mapping[str, object]) -> Schedule:
    """Return the schedule in a valid form's values."""
    starts = dt.time.fromisoformat(text(values, "starts"))
    return Schedule(as_day(values["day"]), starts, text(values, "place"), text(values, "reason"))


class ResolutionForm:
    """The waiting task's own form, without the fields that the meeting fills in."""

    def __init__(self, read: Reading, meeting: Meeting, matter: Matter) -> None:
        task = read.tasks.get(matter.task.id) if matter.task and matter.fields else None
        comment = {"type": "textarea", "key": "comment", "label": _("Wording of the resolution")}
        self._form = (task and read_form(read, task)) or page_form(read, schema("resolution", folded(comment)))
        self._variables = composition().panels.variables(read, task) if task else {}
        self._supplied = supplied_answers(meeting)
        self.bound: BoundForm = self._form.open(self._form.without_decision(self._variables))

    def submit(self) -> dict[str, object] | None:
        """Return the valid answers, or None after marking the errors. Unusual answers need a confirmation."""
        typed = request.form.to_dict(flat=False)
        for key, value in self._supplied.items():
            if isinstance(value, dt.date):
                parts = {"day": value.day, "month": value.month, "year": to_buddhist_year(value.year)}
                typed |= {f"v:{key}:{part}": [str(one)] for part, one in parts.items()}
            elif key != "meeting_time":
                typed[f"v:{key}"] = [str(value)]
        self.bound, questions = read_answers(self._form, self._variables, typed)
        if questions.are_open:
            raise OpenQuestions(self.bound, questions)
        return None if self.bound.errors else {"outcome": request.form.get("v:outcome"), **self.bound.values}

    def controls(self, within: Sequence[Control] | None = None) -> Iterator[Control]:
        """Yield the controls that the secretary fills in."""
        for control in self.bound.controls if within is None else within:
            if control.field.type == FieldType.GROUP:
                yield from self.controls(control.children)
            elif control.field.key not in {*self._supplied, "outcome"}:
                yield control
