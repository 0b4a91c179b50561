"""What one line of a pasted sheet answers, by its words, ticks, signature and section; or why that is not sure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Final

from flask_babel import gettext as _

from web.core.task_forms.bulk_entry.choice_sheets import BECAUSE, DOUBT, PERSON, UNKNOWN, Column, Entry, Question, Role
from web.core.task_forms.bulk_entry.paste_report import accepted_words, short
from workflows.core.thai import canonical

_TICKS: Final = frozenset({*"✓✔☑✅√/üP1\uf0fc", "✔️", "TRUE", "ใช่"})  # ü and P are ticks in Wingdings
_CROSSES: Final = frozenset("xX×✗✘☒❌")
_BLANKS: Final = frozenset({*"0☐□", "FALSE"})
_BOX: Final = re.compile("[☐□]")  # the word beside it is offered, not said
_INSTEAD: Final = re.compile(r"^(?:ผู้)?แทน|(?<!ทด)(?<!ตอบ)แทน$")
_ACTING: Final = re.compile(r"(?:รักษา(?:ราช)?การ|ปฏิบัติ(?:ราชการ|หน้าที่))\s*แทน")  # holds the post, and came
_WORDS: Final = re.compile(r"[\s(),:;/\-–]+")


@dataclass(slots=True)
class Answer:
    """The code of a choice, or why there is none."""

    code: str = ""
    doubt: str = ""
    reasons: list[str] = field(default_factory=list)
    by_name_only: bool = False  # nothing says so but that the name is on the list


@dataclass(slots=True)
class _Said:
    codes: set[str] = field(default_factory=set)
    unread: list[str] = field(default_factory=list)  # stands where an answer is expected
    against: list[str] = field(default_factory=list)  # words that may deny the usual answer
    is_signed: bool = False


class Answers:
    """Reads the entries of one sheet."""

    def __init__(self, question: Question, entries: Sequence[Entry]) -> None:
        self._question = question
        places = {at for one in entries for at, cell in enumerate(one.line.cells) if cell in _TICKS - {"1"}}
        self._has_ticks, self._ticks_differ = bool(places), len(places) > 1

    def of(self, entry: Entry, name: str) -> Answer:
        """Return what an entry answers; `name` is that of its row, whose words say nothing."""
        question, said, reasons = self._question, _Said(), entry.texts(Role.REASON)
        for written, column in entry.cells():
            cell = canonical(written)
            because = BECAUSE.fullmatch(written) if question.reason and column.role is Role.ANSWER else None
            if because and question.choice(because[1]):
                cell, reasons = because[1], [because[2], *reasons]
            if cell.strip("-–—._… ") and not (cell in _BLANKS and column.role in {Role.TICK, Role.SIGNATURE}):
                self._read(cell, column, entry, name, said)
        answer = self._decide(entry, said)
        answer.reasons = reasons
        return answer

    def _read(self, cell: str, column: Column, entry: Entry, name: str, said: _Said) -> None:
        question, role, is_mark = self._question, column.role, cell in _TICKS
        if role is Role.TICK:
            self._read_tick(cell, column, entry, said)
        elif role in {Role.REASON, Role.NOTHING, Role.FACT} or (role is Role.OTHER and cell.isdecimal()):
            return
        elif cell in _CROSSES | _BLANKS or _BOX.search(cell) or (is_mark and not self._is_plain_tick(entry, column)):
            said.unread.append(cell)
        elif role is Role.SIGNATURE and is_mark:
            said.is_signed = True
        elif role is not Role.OTHER or not entry.has(Role.ANSWER, Role.TICK, Role.SIGNATURE):
            found = list(self._words(cell, name))
            said.codes |= {code for code in (*found, column.code) if code} - {UNKNOWN}
            said.codes -= {question.usual} if column.code and question.usual not in found else set()
            said.against += [cell] if UNKNOWN in (*found, column.code) else []
            said.unread += [cell] if role is Role.ANSWER and not found else []
            said.is_signed |= role is Role.SIGNATURE and not found

    def _read_tick(self, cell: str, column: Column, entry: Entry, said: _Said) -> None:
        """Read a cell below an answer; a cross is a tick only among several such columns of a sheet without ticks."""
        several = sum(one.role is Role.TICK for one in entry.columns) > 1
        is_cross = cell in _CROSSES and several and not self._has_ticks
        is_named = PERSON.match(cell) and not DOUBT.search(cell)
        if cell in _TICKS or is_cross or is_named or self._question.choice(cell) == column.code:
            said.codes.add(column.code)
        else:
            said.unread.append(cell)

    def _is_plain_tick(self, entry: Entry, column: Column) -> bool:
        """Tell whether a tick can mean one thing only: by its heading, or as all ticks stand right behind the name."""
        if entry.is_headed:
            return column.role in {Role.ANSWER, Role.SIGNATURE}
        pairs = pairwise(entry.line.cells)
        return not self._ticks_differ and all(before for before, cell in pairs if cell in _TICKS)

    def _words(self, cell: str, name: str) -> Iterator[str]:
        """Yield the answers in a cell, and UNKNOWN for words that sound like one."""
        question = self._question
        if (code := question.choice(cell)) or not question.usual:
            yield from filter(None, [code])
            return
        own, before = _WORDS.split(canonical(name)), ""
        for word in _WORDS.split(PERSON.sub("นายก.", _ACTING.sub("", cell))):
            is_surname, before = before == "นายก." and "จังหวัด" not in word, word
            if not word or word in own:
                continue
            if code := question.choice(word):
                yield code
            elif DOUBT.search(word):
                yield UNKNOWN
            elif _INSTEAD.search(word) and not is_surname:
                yield question.choice("แทน") or UNKNOWN

    def _decide(self, entry: Entry, said: _Said) -> Answer:
        question = self._question
        usual, denial = question.usual, question.denial
        codes = said.codes | ({entry.section} - {"", usual, UNKNOWN}) | ({usual} if said.is_signed else set())
        if usual and len(codes) > 1 and denial not in codes:
            codes -= {usual}  # who came for another has signed too
        unread = said.unread + (said.against if codes != {denial} else [])
        if not unread and not codes and usual and not entry.section and not entry.has(Role.SIGNATURE):
            unread = self._behind_the_name(entry)
        if unread:
            told = _("“%(text)s” is not understood as “%(label)s”.", text=unread[0], label=question.asked.label)
            return Answer(doubt=f"{told} {accepted_words(question.asked)}".strip())
        if len(codes) > 1:
            return Answer(doubt=differing(question, codes))
        return Answer(codes.pop()) if codes else self._without_a_word(entry)

    def _without_a_word(self, entry: Entry) -> Answer:
        if entry.has(Role.SIGNATURE):
            return Answer(doubt=_("The line has no signature."))
        if entry.has(Role.ANSWER, Role.TICK) or not self._question.usual:
            return Answer(doubt=_("The line gives no answer."))
        if entry.section == UNKNOWN:
            return Answer(doubt=_("The heading above the line does not say which answer applies."))
        return Answer(self._question.usual, by_name_only=not entry.section)

    def _behind_the_name(self, entry: Entry) -> list[str]:
        """Return what may be an answer in other words, in a list that seems to hold only names."""
        cells, rows = entry.texts(Role.NAME), self._question.rows
        naming = [at for at, cell in enumerate(cells) if rows.named([cell]) or rows.begun([cell])]
        behind = cells[naming[-1] + 1 :] if naming and not entry.is_headed else []
        behind += entry.texts(Role.REMARK, Role.OTHER)
        return [short(cell) for cell in behind if any(map(str.isalpha, cell)) and not PERSON.match(cell)]


def differing(question: Question, codes: set[str]) -> str:
    """Say that a sheet gives several answers for one row."""
    words = "”, “".join(one.label for one in question.asked.options if one.code in codes)
    return str(_("The sheet gives several answers: “%(words)s”.", words=words))
