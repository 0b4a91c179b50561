"""Finds the allotment letters that the current totals include, and detects letters entered twice.

An allotment letter is an official letter that makes part of the budget available. The ledger's statements store only
the totals to date, so the amounts of a letter are the difference from the statement that it built on. The entry form
and the `doctor` command both read the letters from this history, so that they agree.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerStatement, StatementLine, Withdrawal
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.letter_numbers import is_same_letter_number, letter_number_key

Amounts = Mapping[str, int]
"""Satang by budget line, without the lines whose amount is zero."""


@dataclass(frozen=True, slots=True)
class RepeatedLetter:
    """A later entry of a letter number that was already counted."""

    year: BudgetYear
    statement: LedgerStatement  # the entry, or the correction that gave it this number
    amounts: Amounts
    earlier_amounts: Amounts
    is_certain: bool  # whether both entries have the same number and the same amounts


@dataclass(eq=False, slots=True)
class _Letter:
    """One entry of an allotment letter, with its corrections."""

    statement: LedgerStatement
    # The normalised letter number. Empty if there is none, or if the letter's money has left the totals.
    key: str
    versions: list[Amounts]  # The amounts as entered, and after each correction.
    former_keys: set[str] = field(default_factory=set)
    is_withdrawn: bool = False
    is_never_repeat: bool = False  # True if the entry cannot be a repeat, as when a file has replaced the totals.

    @property
    def amounts(self) -> Amounts:
        return self.versions[-1]

    def is_repeated_by(self, key: str, amounts: Amounts) -> bool:
        """Return whether an entry with this number key and these amounts repeats the letter.

        A number that a correction replaced may belong to another letter, so it matches only together with the amounts.
        """
        return bool(key) and (key == self.key or (key in self.former_keys and amounts in self.versions))

    def release_numbers(self) -> None:
        """Allow the letter's present and former numbers to be used again."""
        self.key = ""
        self.former_keys.clear()


def repeated_letters(session: Session) -> Iterator[RepeatedLetter]:
    """Yield the repeated entries of all budget years that nobody has reversed."""
    year_ids = select(LedgerStatement.year_id).filter_by(kind=StatementKind.ALLOTMENT)
    for year in session.scalars(select(BudgetYear).where(BudgetYear.id.in_(year_ids)).order_by(BudgetYear.id)).all():
        letters, _totals = _counted_letters(session, year.id)
        for repeat, earlier in _find_repeats(letters).items():
            is_certain = _is_exact_repeat(repeat, earlier)
            yield RepeatedLetter(year, repeat.statement, repeat.amounts, earlier.amounts, is_certain)


def repeats_counted_letter(session: Session, previous: LedgerStatement, new: NewStatement) -> bool:
    """Return whether a new statement repeats a letter that the totals already include.

    A correction is a repeat if it gives the corrected letter the number of another included letter.

    A number can be used again if its letter was withdrawn while it was the latest one.
    """
    key = letter_number_key(new.reference)
    if new.supersedes_id and key == letter_number_key(previous.reference):
        return False
    letters, totals = _counted_letters(session, previous.year_id)
    amounts = _difference(_amounts_of(new.lines), totals)
    if new.supersedes_id and letters:
        amounts = _sum_amounts([letters.pop().amounts, amounts])
    return any(letter.is_repeated_by(key, amounts) for letter in letters)


def _counted_letters(session: Session, year_id: int) -> tuple[list[_Letter], Amounts]:
    """Return the letters of a year in the order of their entry, and the current totals."""
    allotments = (
        select(LedgerStatement).filter_by(year_id=year_id, kind=StatementKind.ALLOTMENT).order_by(LedgerStatement.id)
    )
    statements = session.scalars(allotments).all()
    withdrawals = session.scalars(select(Withdrawal).filter_by(year_id=year_id))
    withdrawn_at = {withdrawal.statement_id: withdrawal.recorded_at for withdrawal in withdrawals}
    counted = _counted_statements(statements, withdrawn_at)
    lines: defaultdict[int, list[StatementLine]] = defaultdict(list)
    for line in session.scalars(
        select(StatementLine).where(StatementLine.statement_id.in_([statement.id for statement in counted]))
    ):
        lines[line.statement_id].append(line)
    letters = _older_files([statement for statement in statements if statement.id not in withdrawn_at], counted)
    totals: Amounts = {}
    previous_number = ""
    for statement in counted:
        new_totals = _amounts_of(lines[statement.id])
        change = _difference(new_totals, totals)
        if statement.supersedes_id and letters:
            _correct_amounts(letters, change)
            _correct_number(letters[-1], statement, previous_number)
        else:
            _add_letter(letters, statement, change)
        letters[-1].is_withdrawn = statement.id in withdrawn_at
        totals = new_totals
        previous_number = statement.reference
    return letters, totals


def _counted_statements(
    statements: Sequence[LedgerStatement], withdrawn_at: Mapping[int, dt.datetime]
) -> list[LedgerStatement]:
    """Return the current statement and those that it builds on, oldest first.

    A statement that was withdrawn after a later one had built on it is still part of the later totals.
    """
    counted = []
    statement = _current_statement(statements, set(withdrawn_at))
    while statement is not None:
        counted.append(statement)
        earlier = statements[: statements.index(statement)]
        withdrawn = {key for key, moment in withdrawn_at.items() if moment <= statement.recorded_at}
        statement = _current_statement(earlier, withdrawn)
    return counted[::-1]


def _current_statement(statements: Sequence[LedgerStatement], withdrawn: set[int]) -> LedgerStatement | None:
    """Return the statement that counts among these, by the same rule as `current_statements`."""
    not_withdrawn = [statement for statement in statements if statement.id not in withdrawn]
    superseded = {statement.supersedes_id for statement in not_withdrawn}
    valid = [statement for statement in not_withdrawn if statement.id not in superseded]
    return max(valid, key=lambda statement: (statement.as_of, statement.id), default=None)


def _older_files(not_withdrawn: Sequence[LedgerStatement], counted: Sequence[LedgerStatement]) -> list[_Letter]:
    """Return the files that were imported out of order. The totals of a file with a later date include them."""
    newest = max((statement.as_of for statement in counted if _is_file(statement)), default=dt.date.min)
    return [
        _Letter(statement, letter_number_key(statement.reference), [{}], is_never_repeat=True)
        for statement in not_withdrawn
        if _is_file(statement) and statement.as_of < newest and statement not in counted
    ]


def _add_letter(letters: list[_Letter], statement: LedgerStatement, change: Amounts) -> None:
    letter = _Letter(statement, letter_number_key(statement.reference), [change])
    if _is_file(statement):  # A file replaces all totals.
        letters[:] = [earlier for earlier in letters if not earlier.is_withdrawn]
        for covered_letter in (*letters, letter):
            covered_letter.is_never_repeat = True
    else:
        letter.is_never_repeat = _remove_cancelled_group(_removable_groups(letters), change)
    letters.append(letter)


def _correct_number(letter: _Letter, correction: LedgerStatement, previous_number: str) -> None:
    """Renumber a letter. A correction without a number leaves the number in use while the letter has amounts."""
    key = letter_number_key(correction.reference)
    if not letter.amounts and key != letter.key:
        letter.release_numbers()
    if key and not is_same_letter_number(previous_number, correction.reference):
        letter.former_keys.add(letter.key)
        letter.key = key
        letter.statement = correction


def _correct_amounts(letters: Sequence[_Letter], change: Amounts) -> None:
    """Apply a correction's change in amounts to the latest letter.

    If the change cancels earlier entries, alone or together with previous corrections, those entries are removed
    instead.
    """
    letter = letters[-1]
    groups = _removable_groups(letters)
    if _remove_cancelled_group(groups, change):
        return
    corrected = _sum_amounts([letter.amounts, change])
    other_groups = [group for group in groups if letter not in group]
    for version in reversed(letter.versions):
        if _remove_cancelled_group(other_groups, _difference(corrected, version)):
            corrected = version
            break
    letter.versions.append(corrected)


def _removable_groups(letters: Sequence[_Letter]) -> list[list[_Letter]]:
    """Return the groups of entries that a planner has a reason to take out of the totals, the likeliest first."""
    repeats = _find_repeats(letters)
    exact = [repeat for repeat, earlier in repeats.items() if _is_exact_repeat(repeat, earlier)]
    doubtful = [earlier for repeat, earlier in repeats.items() if repeat not in exact]
    withdrawn = [letter for letter in letters if letter.is_withdrawn and letter.key]
    return [*([letter] for letter in (*reversed(repeats), *doubtful, *withdrawn)), exact, list(repeats)]


def _remove_cancelled_group(groups: Iterable[Sequence[_Letter]], change: Amounts) -> bool:
    """Stop counting the first group whose amounts a change cancels exactly, and return whether there was one."""
    for group in groups:
        if change and not _sum_amounts([change, *(letter.amounts for letter in group)]):
            for letter in group:
                letter.release_numbers()
                letter.versions = [{}]
            return True
    return False


def _find_repeats(letters: Sequence[_Letter]) -> dict[_Letter, _Letter]:
    """Map each repeated entry to the earlier entry of its letter, preferably one with the same amounts."""
    repeats = {}
    for position, letter in enumerate(letters):
        matches = [earlier for earlier in letters[:position] if earlier.is_repeated_by(letter.key, letter.amounts)]
        if matches and letter.amounts and not letter.is_never_repeat:
            repeats[letter] = next((earlier for earlier in matches if _is_exact_repeat(letter, earlier)), matches[0])
    return repeats


def _is_exact_repeat(repeat: _Letter, earlier: _Letter) -> bool:
    return repeat.key == earlier.key and repeat.amounts in earlier.versions


def _is_file(statement: LedgerStatement) -> bool:
    return bool(statement.file_name or statement.file_sha256)


def _amounts_of(lines: Iterable[StatementLine | NewLine]) -> Amounts:
    """Return the satang by line text. Pairing keys are unsuitable, because a new line typed twice gets two."""
    return _sum_amounts(
        {"".join(f"{line.umbrella}|{line.category}|{line.text}".split()): line.amount} for line in lines
    )


def _difference(later: Amounts, earlier: Amounts) -> Amounts:
    return _sum_amounts([later, {line: -satang for line, satang in earlier.items()}])


def _sum_amounts(parts: Iterable[Amounts]) -> Amounts:
    total: Counter[str] = Counter()
    for amounts in parts:
        total.update(amounts)
    return {line: satang for line, satang in total.items() if satang}
