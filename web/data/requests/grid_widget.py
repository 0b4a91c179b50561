"""The grid in the form of a task: its inputs, its checks, and loading it from a workbook."""

from __future__ import annotations

import zlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Final

from flask import request as http
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext

from engine import SYSTEM
from web.core.composition import Reading
from web.core.error_pages.field_errors import own_words
from web.data import words
from web.data.requests.tables import tables_of
from web.task_forms.values import Raw
from web.task_forms.widgets import WidgetState
from web.text.lists import refusal_words
from workflows.calendar import day_of
from workflows.data import recording
from workflows.data.observations import Origin
from workflows.data.states import Channel
from workflows.data_requests.answers import Problem, Reply, observations_of, read_reply
from workflows.data_requests.errors import NotTheGrid
from workflows.data_requests.grid import load_grid
from workflows.data_requests.listener import VARIABLE
from workflows.data_requests.models import DataRequest
from workflows.data_requests.workbook import Skipped, read_workbook
from workflows.errors import DomainError
from workflows.lists.errors import FileUnreadable
from workflows.lists.sheets import listed
from workflows.plans.values import mapping, text

PREFIX: Final = f"v:{VARIABLE}:"
_SHOWN, _REST, _PROVISIONAL = (f"{PREFIX}all:{name}" for name in ("shown", "rest", "provisional"))
_FILE, _LOAD = "figures_file", "figures_load"
_MAX_NAMED: Final = 5
_PROBLEMS: Final = {
    Problem.UNREADABLE: _l("Enter a number such as 1,250.5, or one of the answers listed above the table."),
    Problem.NO_LAST_VALUE: _l("There is no earlier number to repeat. Enter the number."),
    Problem.DATE: _l("Give a date with its year, between today and five years from now."),
}
_SKIPPED: Final = {
    Skipped.NOT_REQUESTED: _l("Not loaded, because the row has no code of this request or the period is not requested"),
    Skipped.CONFLICT: _l("Not loaded, because rows with the same code have different answers"),
    Skipped.MISPLACED: _l("Not loaded, because the code belongs to another row. Sort all columns together"),
    Skipped.UNCOMPUTED: _l("Not loaded, because the formula has no result. Open the file in Excel and save it"),
    Skipped.STRUCK: _l("Not loaded, because the cell is struck out"),
}


class GridWidget:
    """The widget `data_grid`."""

    key: str = VARIABLE
    template = "data/requests/_grid.html"
    makes_optional: Collection[str] = ("summary",)

    def __init__(self, read: Reading, request: DataRequest) -> None:
        self._read, self._request = read, request
        self._rows = load_grid(read.session, request)
        self.request_id, self.omitted, self.today = request.id, request.omitted, day_of(read.now)
        self.tables = tables_of(self._rows)
        self._labels = {
            key: f"{name} ({table.periods[period]})"
            for table in self.tables
            for row, name in table.lines
            for period, key in row.cells.items()
        }
        self.fingerprint = str(zlib.crc32(" ".join(self._labels).encode()))

    def defaults(self) -> dict[str, list[str]]:
        """Return no inputs, because an old value must not become an answer by accident."""
        return {}

    def inputs_of(self, value: object) -> dict[str, list[str]]:
        """Return the inputs that show submitted figures."""
        figures = mapping(value)
        cells = {PREFIX + key: [str(said)] for key, said in mapping(figures.get("cells")).items() if said is not None}
        return cells | {_REST: [text(figures, "rest")], _PROVISIONAL: ["1" if figures.get("provisional") else ""]}

    def lines(self, state: WidgetState) -> Iterator[tuple[str, str]]:
        """Yield each answer with the name of its cell."""
        yield from ((self._labels[key], said) for key, said in self._cells(state).items())
        if rest := state.text(_REST):
            yield _("Answer for all empty cells"), rest
        if state.text(_PROVISIONAL):
            yield _("These figures are provisional"), _("Yes")

    def submit(self, state: WidgetState, typed: Raw) -> None:
        """Load the chosen workbook, or else check the answers."""
        if _LOAD in typed or http.files.get(_FILE) or any(typed.get(_FILE, ())):
            self._load(state)
            return
        cells, rest = self._cells(state), state.text(_REST).strip()
        reply = read_reply(self._rows, cells, rest, self.today)
        if reply.problems:
            state.error = self._mark(state, {key: str(_PROBLEMS[why]) for key, why in reply.problems.items()})
        elif not reply.answers and not "".join(typed.get("v:summary", ())).strip():
            state.error = _("Answer at least one cell. If you have no figures, say when you expect them.")
        elif rest and state.text(_SHOWN) not in {"", self.fingerprint}:
            state.error = _("The requested figures have changed since you opened the page. Check them and send again.")
        elif state.inputs:  # a program that knows no grid sends none of its inputs
            # The form hands over this value only after its question has been confirmed.
            provisional = bool(state.text(_PROVISIONAL))
            state.value = {"cells": cells, "rest": rest, "provisional": provisional, "confirmed": True}
            try:
                state.question = " ".join(self._questions(state, reply))
            except DomainError as refused:
                state.error = own_words(refused)

    def _cells(self, state: WidgetState) -> dict[str, str]:
        return {key: said for key in self._labels if (said := state.text(PREFIX + key).strip())}

    def _questions(self, state: WidgetState, reply: Reply) -> Iterator[str]:
        read, observations = self._read, observations_of(self._rows, reply)
        changes = recording.preview(
            read.session, self._request.catalogue, observations.values(), Origin(Channel.REQUEST), actor=SYSTEM,
            now=read.now,
        )  # fmt: skip
        jumps = {
            key: _(
                "%(number)s differs more than tenfold from %(last)s. Is the unit right?",
                number=words.number_text(change.observation.number),
                last=words.number_text(change.jump_from),
            )
            for key, change in zip(observations, changes.items, strict=True)
            if change.jump_from is not None
        }
        if jumps:
            yield self._mark(state, jumps)
        if empty := len(self._labels) - len(reply.answers):
            yield ngettext(
                "%(num)d cell is empty and will be reported as missing.",
                "%(num)d cells are empty and will be reported as missing.",
                empty,
            )

    def _mark(self, state: WidgetState, notes: Mapping[str, str]) -> str:
        """Put notes at their cells, and return a summary that names the first few."""
        state.notes = {PREFIX + key: note for key, note in notes.items()}
        named = [f"{self._labels[key]}: {note}" for key, note in list(notes.items())[:_MAX_NAMED]]
        if more := len(notes) - len(named):
            named.append(ngettext("%(num)d more cell is marked.", "%(num)d more cells are marked.", more))
        return " ".join(named)

    def _load(self, state: WidgetState) -> None:
        state.notice = _("No figures were loaded. Your input is still below.")
        state.remarks = self._fill(state)

    def _fill(self, state: WidgetState) -> Sequence[str]:
        """Copy the answers of the uploaded file into the inputs, and return what could not be copied."""
        if not (file := http.files.get(_FILE)):
            return [_("Choose the file, then press “Load the file”.")]
        names = {row.code: name for table in self.tables for row, name in table.lines}
        try:
            loaded = read_workbook(file.read(), self._labels, names)
        except FileUnreadable as error:
            return [" ".join(refusal_words(error, file.filename or ""))]
        except NotTheGrid as error:
            return [own_words(error)]
        remarks = [f"{_SKIPPED[why]}: {listed(places)}" for why, places in loaded.skipped.items()]
        if not loaded.cells:
            return remarks or [_("The answer columns of this file are empty. Save the file and choose it again.")]
        state.inputs |= {PREFIX + key: [said] for key, said in loaded.cells.items()}
        state.notice = ngettext(
            "%(num)d cell was filled in from the file. Check it, then send the form.",
            "%(num)d cells were filled in from the file. Check them, then send the form.",
            len(loaded.cells),
        )
        if problems := read_reply(self._rows, self._cells(state), "", self.today).problems:
            remarks.append(self._mark(state, {key: str(_PROBLEMS[why]) for key, why in problems.items()}))
        return remarks
