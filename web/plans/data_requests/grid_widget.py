"""The grid in the form of a task: its inputs, its checks, and loading it from a workbook.

A data request asks an office for statistics. The grid has a row for each figure and a column for each period. The
office types into it, or fills in an Excel workbook with the same layout.
"""

from __future__ import annotations

import zlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Final

from flask import request as http
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.task_forms.values import RawInputs
from saanphaen.web.core.task_forms.widgets import WidgetState
from saanphaen.web.core.text.imports.spreadsheets import describe_unreadable_spreadsheet
from saanphaen.web.data import labels
from saanphaen.web.plans.data_requests.notes import note_text
from saanphaen.web.plans.data_requests.tables import build_period_tables
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.errors import FileGone
from saanphaen.workflows.core.files.kinds import XLSX
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.data import recording
from saanphaen.workflows.data.observations import ObservationOrigin
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.sheets import join_truncated
from saanphaen.workflows.plans.data_requests.answers import AnswerProblem, GridReply, observations_of, read_reply
from saanphaen.workflows.plans.data_requests.errors import NotTheGrid
from saanphaen.workflows.plans.data_requests.grid import load_grid
from saanphaen.workflows.plans.data_requests.models import DataRequest
from saanphaen.workflows.plans.data_requests.plausibility import unusual_answers
from saanphaen.workflows.plans.data_requests.process import VARIABLE
from saanphaen.workflows.plans.data_requests.workbook import LoadedGrid, SkipReason, read_workbook
from saanphaen.workflows.plans.models import ReturnFile

# Every input of a task form is named "v:" followed by its variable. A cell's input adds the cell's key.
INPUT_PREFIX: Final = f"v:{VARIABLE}:"
# Inputs for the whole grid: the fingerprint of the cells shown, the answer for all empty cells, and a checkbox.
_SHOWN, _REST, _PROVISIONAL = (f"{INPUT_PREFIX}all:{name}" for name in ("shown", "rest", "provisional"))
_FILE_INPUT = "figures_file"
_LOAD_BUTTON = "figures_load"
_LOADED_HASHES_INPUT: Final = f"{INPUT_PREFIX}all:attached"  # the hashes of the attachments that have been loaded
_MAX_ATTACHED_BYTES: Final = 1_000_000  # larger attachments are not opened to look for the grid
_MAX_LISTED_PROBLEMS: Final = 5
_PROBLEMS: Final = {
    AnswerProblem.UNREADABLE: _l("Enter a number such as 1,250.5, or one of the answers listed above the table."),
    AnswerProblem.NO_LAST_VALUE: _l("There is no earlier number to repeat. Enter the number."),
    AnswerProblem.DATE: _l("Give a date with its year, between today and five years from now."),
}
_SKIPPED: Final = {
    SkipReason.NOT_REQUESTED: _l(
        "Not loaded, because the row has no code of this request or the period is not requested"
    ),
    SkipReason.CONFLICT: _l("Not loaded, because rows with the same code have different answers"),
    SkipReason.MISPLACED: _l("Not loaded, because the code belongs to another row. Sort all columns together"),
    SkipReason.UNCOMPUTED: _l("Not loaded, because the formula has no result. Open the file in Excel and save it"),
    SkipReason.STRUCK: _l("Not loaded, because the cell is struck out"),
}


class GridWidget:
    """The widget `data_grid`."""

    key: str = VARIABLE
    template = "data/requests/_grid.html"
    # The form's fields that are not required while it has this widget.
    makes_optional: Collection[str] = ("summary",)

    def __init__(self, read: Reading, request: DataRequest, attached: Sequence[ReturnFile] = ()) -> None:
        self._read = read
        self._request = request
        self._attached = attached
        self._rows = load_grid(read.session, request)
        self.request_id = request.id
        self.omitted = request.omitted
        self.today = day_of(read.now)
        self.tables = build_period_tables(self._rows)
        self._labels = {
            key: f"{name} ({table.periods[period]})"
            for table in self.tables
            for row, name in table.lines
            for period, key in row.cells.items()
        }
        # Detects that the requested cells changed after the page was opened.
        self.fingerprint = str(zlib.crc32(" ".join(self._labels).encode()))

    def defaults(self) -> dict[str, list[str]]:
        """Return no inputs, because an old value must not become an answer by accident."""
        return {}

    def inputs_of(self, value: object) -> dict[str, list[str]]:
        """Return the inputs that show submitted figures."""
        figures = mapping(value)
        cells = {
            INPUT_PREFIX + key: [str(answer)]
            for key, answer in mapping(figures.get("cells")).items()
            if answer is not None
        }
        return cells | {_REST: [text(figures, "rest")], _PROVISIONAL: ["1" if figures.get("provisional") else ""]}

    def lines(self, state: WidgetState) -> Iterator[tuple[str, str]]:
        """Yield each answer with the name of its cell."""
        yield from ((self._labels[key], answer) for key, answer in self._cells(state).items())
        if default_answer := state.text(_REST):
            yield _("Answer for all empty cells"), default_answer
        if state.text(_PROVISIONAL):
            yield _("These figures are preliminary"), _("Yes")

    def attached_grids(self) -> dict[str, LoadedGrid]:
        """Return the attachments that are this request's workbook, by their hash."""
        grids = {}
        for file in self._attached:
            if file.media_type == XLSX and file.size <= _MAX_ATTACHED_BYTES:
                with suppress(DomainError, FileGone), composition().files.open(file.sha256) as stream:
                    grids[file.sha256] = self._read_file(stream.read())
        return grids

    def submit(self, state: WidgetState, form_data: RawInputs) -> None:
        """Load a chosen or newly attached workbook, or else check the answers."""
        if self._load(state, form_data):
            return
        cells = self._cells(state)
        default_answer = state.text(_REST).strip()
        reply = read_reply(self._rows, cells, default_answer, self.today)
        if reply.problems:
            state.entries = self._mark_problems(state, reply)
            state.error = _("Check the marked cells.")
        elif not reply.answers and not "".join(form_data.get("v:summary", ())).strip():
            state.error = _("Answer at least one cell. If you have no figures, say when you expect them.")
        elif default_answer and state.text(_SHOWN) not in {"", self.fingerprint}:
            state.error = _("The requested figures have changed since you opened the page. Check them and send again.")
        elif state.inputs:  # An API client that does not know the grid sends none of its inputs.
            # The form passes this value on only after its question has been confirmed.
            provisional = bool(state.text(_PROVISIONAL))
            state.value = {"cells": cells, "rest": default_answer, "provisional": provisional, "confirmed": True}
            try:
                state.entries = list(self._questions(state, reply))
                state.question = _("Check the marked cells.") if state.notes else "".join(dict(state.entries).values())
            except DomainError as refused:
                state.error = specific_error_message(refused)

    def _cells(self, state: WidgetState) -> dict[str, str]:
        return {key: answer for key in self._labels if (answer := state.text(INPUT_PREFIX + key).strip())}

    def _questions(self, state: WidgetState, reply: GridReply) -> Iterator[tuple[str, str]]:
        """Yield an anchor and a message for each unusual number, and for the empty cells, for the user to confirm."""
        read = self._read
        observations = observations_of(self._rows, reply, self._request.office)
        changes = recording.preview(
            read.session,
            self._request.catalogue,
            observations.values(),
            ObservationOrigin(Channel.REQUEST),
            actor=SYSTEM,
            now=read.now,
        )
        unusual = unusual_answers(read.session, self._rows, reply, changes)
        yield from self._mark(
            state,
            {
                key: f"{labels.number_text(reply.answers[key].number)} · {note_text(note)}"
                for key, note in unusual.items()
            },
        )
        if empty := [key for key in self._labels if key not in reply.answers]:
            message = ngettext(
                "%(num)d cell is empty and will be reported as missing.",
                "%(num)d cells are empty and will be reported as missing.",
                len(empty),
            )
            yield f"cell-{empty[0]}", message

    def _mark(self, state: WidgetState, notes: Mapping[str, str]) -> list[tuple[str, str]]:
        """Put notes at their cells, and return the entries for the error summary."""
        state.notes = {INPUT_PREFIX + key: note for key, note in notes.items()}
        return [(f"cell-{key}", f"{self._labels[key]}: {note}") for key, note in notes.items()]

    def _mark_problems(self, state: WidgetState, reply: GridReply) -> list[tuple[str, str]]:
        """Mark the cells that cannot be read. A mistake in the answer for all empty cells is listed once."""
        cells = self._cells(state)
        label = _("Answer for all empty cells")
        notes = {key: str(_PROBLEMS[problem]) for key, problem in reply.problems.items()}
        entries = zip(notes, self._mark(state, notes), strict=True)
        summary: dict[str, str] = {}
        for key, (anchor, message) in entries:
            if key in cells:
                summary[anchor] = message
            else:
                summary["figures-rest"] = f"{label}: {notes[key]}"
        return list(summary.items())

    def _load(self, state: WidgetState, form_data: RawInputs) -> bool:
        """Fill the inputs from a file, and return whether the submission stops there."""
        file = http.files.get(_FILE_INPUT)
        load_requested = _LOAD_BUTTON in form_data or any(form_data.get(_FILE_INPUT, ()))
        grids = self.attached_grids() if state.inputs else {}
        new = [loaded for sha256, loaded in grids.items() if sha256 not in state.text(_LOADED_HASHES_INPUT)]
        if not (file or load_requested or new):
            return False
        state.notice = _("No figures were loaded. Your input is still below.")
        if file:
            try:
                state.remarks = self._fill(state, [self._read_file(file.read())], {})
            except FileUnreadable as error:
                state.remarks = [" ".join(describe_unreadable_spreadsheet(error, file.filename or ""))]
            except NotTheGrid as error:
                state.remarks = [specific_error_message(error)]
        elif new:
            # Without JavaScript, this happens only on sending, when the typed cells may be newer than the file.
            state.remarks = self._fill(state, new, {} if load_requested else self._cells(state))
            state.inputs[_LOADED_HASHES_INPUT] = [" ".join(grids)]
        else:
            state.notice = _("No new file was chosen. Your input is still below.")
        return True

    def _read_file(self, content: bytes) -> LoadedGrid:
        names = {row.code: name for table in self.tables for row, name in table.lines}
        return read_workbook(content, self._labels, names)

    def _fill(self, state: WidgetState, files: Sequence[LoadedGrid], protected: Collection[str]) -> Sequence[str]:
        """Copy the files' answers into the inputs, except the `protected` cells, and return any warnings."""
        remarks = [
            f"{_SKIPPED[problem]}: {join_truncated(places)}"
            for file in files
            for problem, places in file.skipped.items()
        ]
        if not any(file.cells for file in files):
            return remarks or [_("The answer columns of this file are empty. Save the file and choose it again.")]
        cells = {
            INPUT_PREFIX + key: [answer] for file in files for key, answer in file.cells.items() if key not in protected
        }
        state.inputs |= cells
        state.notice = ngettext(
            "%(num)d cell was filled in from the file. Check it, then send the form.",
            "%(num)d cells were filled in from the file. Check them, then send the form.",
            len(cells),
        )
        problems = self._mark_problems(state, read_reply(self._rows, self._cells(state), "", self.today))
        remarks += [message for _id, message in problems[:_MAX_LISTED_PROBLEMS]]
        if more := len(problems[_MAX_LISTED_PROBLEMS:]):
            remarks.append(ngettext("%(num)d more cell is marked.", "%(num)d more cells are marked.", more))
        return remarks
