"""Derives the answer of a pasted line from its text, ticks, signature and section, or explains why it is unclear.

The line typically comes from an attendance sheet, and the answer is the code of an option such as "attended", "sent a
representative" or "absent". `default_code` is the answer that a name alone implies. `entry.section` is the answer that
the heading above the line implies, such as "Absent". It is UNKNOWN if that heading is unclear.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.bulk_entry.choice_sheets import (
    ANSWER_WITH_REASON,
    PERSON_NAME,
    POSSIBLE_ABSENCE,
    UNKNOWN,
    ColumnRole,
    PastedColumn,
    RowQuestion,
    SheetEntry,
)
from saanphaen.web.core.task_forms.bulk_entry.paste_report import describe_accepted_values, shorten_quote
from saanphaen.workflows.core.thai import canonical

_TICKS: Final = frozenset({*"✓✔☑✅√/üP1\uf0fc", "✔️", "TRUE", "ใช่"})  # ü and P are ticks in Wingdings
_CROSSES: Final = frozenset("xX×✗✘☒❌")
_BLANKS: Final = frozenset({*"0☐□", "FALSE"})
_BOX: Final = re.compile("[☐□]")  # The word beside an empty checkbox is an option, not an answer.
_ON_BEHALF: Final = re.compile(r"^(?:ผู้)?แทน|(?<!ทด)(?<!ตอบ)แทน$")
# An acting holder attends in person.
_ACTING: Final = re.compile(r"(?:รักษา(?:ราช)?การ|ปฏิบัติ(?:ราชการ|หน้าที่))\s*แทน")
_WORD_SEPARATORS: Final = re.compile(r"[\s(),:;/\-–]+")


@dataclass(slots=True)
class LineAnswer:
    """The option code that a line selects, or in `doubt` the reason why it selects none."""

    code: str = ""
    doubt: str = ""
    reasons: list[str] = field(default_factory=list)
    by_name_only: bool = False  # The answer is implied only by the name being on the list.


@dataclass(slots=True)
class _Evidence:
    """The indications of an answer that were collected from the cells of one line."""

    codes: set[str] = field(default_factory=set)
    unrecognised_cells: list[str] = field(default_factory=list)  # Unrecognised cells where an answer is expected.
    contradicting_cells: list[str] = field(default_factory=list)  # Cells that may contradict the default answer.
    is_signed: bool = False


class AnswerReader:
    """Reads the answers from the entries of one sheet."""

    def __init__(self, question: RowQuestion, entries: Sequence[SheetEntry]) -> None:
        self._question = question
        tick_columns = {
            index for entry in entries for index, cell in enumerate(entry.line.cells) if cell in _TICKS - {"1"}
        }
        self._has_ticks = bool(tick_columns)
        self._has_several_tick_columns = len(tick_columns) > 1

    def read_answer(self, entry: SheetEntry, name: str) -> LineAnswer:
        """Return the answer of an entry. Words that belong to the row's `name` are not treated as answers."""
        question = self._question
        evidence = _Evidence()
        reasons = entry.texts(ColumnRole.REASON)
        for raw_cell, column in entry.cells():
            cell = canonical(raw_cell)
            reason_match = (
                ANSWER_WITH_REASON.fullmatch(raw_cell) if question.reason and column.role is ColumnRole.ANSWER else None
            )
            if reason_match and question.choice(reason_match[1]):
                cell = reason_match[1]
                reasons = [reason_match[2], *reasons]
            if cell.strip("-–—._… ") and not (
                cell in _BLANKS and column.role in {ColumnRole.TICK, ColumnRole.SIGNATURE}
            ):
                self._read_cell(cell, column, entry, name, evidence)
        answer = self._decide(entry, evidence)
        answer.reasons = reasons
        return answer

    def _read_cell(self, cell: str, column: PastedColumn, entry: SheetEntry, name: str, evidence: _Evidence) -> None:
        """Add what one cell indicates about the answer to `evidence`."""
        question = self._question
        role = column.role
        is_mark = cell in _TICKS
        if role is ColumnRole.TICK:
            self._read_tick(cell, column, entry, evidence)
        elif role in {ColumnRole.REASON, ColumnRole.IGNORED, ColumnRole.ROW_DETAIL} or (
            role is ColumnRole.UNRECOGNISED and cell.isdecimal()
        ):
            return
        elif cell in _CROSSES | _BLANKS or _BOX.search(cell) or (is_mark and not self._is_plain_tick(entry, column)):
            evidence.unrecognised_cells.append(cell)
        elif role is ColumnRole.SIGNATURE and is_mark:
            evidence.is_signed = True
        elif role is not ColumnRole.UNRECOGNISED or not entry.has(
            ColumnRole.ANSWER, ColumnRole.TICK, ColumnRole.SIGNATURE
        ):
            codes = list(self._answer_codes(cell, name))
            evidence.codes |= {code for code in (*codes, column.code) if code} - {UNKNOWN}
            if column.code and question.default_code not in codes:
                evidence.codes.discard(question.default_code)
            if UNKNOWN in (*codes, column.code):
                evidence.contradicting_cells.append(cell)
            if role is ColumnRole.ANSWER and not codes:
                evidence.unrecognised_cells.append(cell)
            evidence.is_signed |= role is ColumnRole.SIGNATURE and not codes

    def _read_tick(self, cell: str, column: PastedColumn, entry: SheetEntry, evidence: _Evidence) -> None:
        """Read a cell in a tick column.

        A cross counts as a tick only if the sheet has several such columns and no ticks.
        """
        has_several_columns = sum(other_column.role is ColumnRole.TICK for other_column in entry.columns) > 1
        is_cross = cell in _CROSSES and has_several_columns and not self._has_ticks
        is_named = PERSON_NAME.match(cell) and not POSSIBLE_ABSENCE.search(cell)
        if cell in _TICKS or is_cross or is_named or self._question.choice(cell) == column.code:
            evidence.codes.add(column.code)
        else:
            evidence.unrecognised_cells.append(cell)

    def _is_plain_tick(self, entry: SheetEntry, column: PastedColumn) -> bool:
        """Return whether a tick is unambiguous, by its heading or because all ticks directly follow the name."""
        if entry.has_column_headings:
            return column.role in {ColumnRole.ANSWER, ColumnRole.SIGNATURE}
        pairs = pairwise(entry.line.cells)
        return not self._has_several_tick_columns and all(before for before, cell in pairs if cell in _TICKS)

    def _answer_codes(self, cell: str, name: str) -> Iterator[str]:
        """Yield the answer codes in a cell, and UNKNOWN for words that only resemble an answer."""
        question = self._question
        if (code := question.choice(cell)) or not question.default_code:
            yield from filter(None, [code])
            return
        name_words = _WORD_SEPARATORS.split(canonical(name))
        previous_word = ""
        # A title and given name become the placeholder "นายก." (Mr A). The next word is then taken as a surname, unless
        # it contains "จังหวัด" (province). This keeps names from being read as answers such as "แทน" (on behalf of).
        for word in _WORD_SEPARATORS.split(PERSON_NAME.sub("นายก.", _ACTING.sub("", cell))):
            is_surname = previous_word == "นายก." and "จังหวัด" not in word
            previous_word = word
            if not word or word in name_words:
                continue
            if code := question.choice(word):
                yield code
            elif POSSIBLE_ABSENCE.search(word):
                yield UNKNOWN
            elif _ON_BEHALF.search(word) and not is_surname:
                yield question.choice("แทน") or UNKNOWN

    def _decide(self, entry: SheetEntry, evidence: _Evidence) -> LineAnswer:
        """Return the only answer that the evidence supports, or else the reason for doubt."""
        question = self._question
        default_code = question.default_code
        denial = question.negative_code
        codes = (
            evidence.codes
            | ({entry.section} - {"", default_code, UNKNOWN})
            | ({default_code} if evidence.is_signed else set())
        )
        if default_code and len(codes) > 1 and denial not in codes:
            codes -= {default_code}  # A representative signs too, so the signature is no contradiction.
        unread = evidence.unrecognised_cells + (evidence.contradicting_cells if codes != {denial} else [])
        if not unread and not codes and default_code and not entry.section and not entry.has(ColumnRole.SIGNATURE):
            unread = self._possible_answer_cells(entry)
        if unread:
            message = _(
                "“%(text)s” is not understood as “%(label)s”.", text=unread[0], label=question.choice_field.label
            )
            return LineAnswer(doubt=f"{message} {describe_accepted_values(question.choice_field)}".strip())
        if len(codes) > 1:
            return LineAnswer(doubt=describe_conflicting_answers(question, codes))
        return LineAnswer(codes.pop()) if codes else self._implicit_answer(entry)

    def _implicit_answer(self, entry: SheetEntry) -> LineAnswer:
        """Return the answer for a line in which no cell gives one."""
        if entry.has(ColumnRole.SIGNATURE):
            return LineAnswer(doubt=_("The line has no signature."))
        if entry.has(ColumnRole.ANSWER, ColumnRole.TICK) or not self._question.default_code:
            return LineAnswer(doubt=_("The line gives no answer."))
        if entry.section == UNKNOWN:
            return LineAnswer(doubt=_("The heading above the line does not say which answer applies."))
        return LineAnswer(self._question.default_code, by_name_only=not entry.section)

    def _possible_answer_cells(self, entry: SheetEntry) -> list[str]:
        """Return the cells that may be answers in unknown wording, in a list that seems to hold only names."""
        cells = entry.texts(ColumnRole.NAME)
        rows = self._question.rows
        name_columns = [
            index for index, cell in enumerate(cells) if rows.match_full_name([cell]) or rows.match_partial_name([cell])
        ]
        trailing_cells = cells[name_columns[-1] + 1 :] if name_columns and not entry.has_column_headings else []
        trailing_cells += entry.texts(ColumnRole.REMARK, ColumnRole.UNRECOGNISED)
        return [
            shorten_quote(cell)
            for cell in trailing_cells
            if any(map(str.isalpha, cell)) and not PERSON_NAME.match(cell)
        ]


def describe_conflicting_answers(question: RowQuestion, codes: set[str]) -> str:
    """Return the message for a row to which the sheet gives several answers."""
    labels = "”, “".join(option.label for option in question.choice_field.options if option.code in codes)
    return str(_("The sheet gives several answers: “%(words)s”.", words=labels))
