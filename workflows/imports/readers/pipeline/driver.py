"""Runs the reader for any kind of imported table, checks its result and reports open questions.

The reader's decisions are called choices, and the user can override them. The driver may repeat the reader with other
choices to find those that fit the file's totals. Every non-empty row gets a role, so that no row or column is dropped
without a finding (a warning for the user).

The Comptroller General's national spending report is rejected, because these readers would misread its figures.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from functools import lru_cache, partial
from typing import Final, Generic

from saanphaen.workflows.imports.readers.account.file_account import FileAccount
from saanphaen.workflows.imports.readers.account.rules import AccountRules
from saanphaen.workflows.imports.readers.cells.corrections import remaining_corrections, with_corrections
from saanphaen.workflows.imports.readers.cells.joined_rows import with_joined_rows
from saanphaen.workflows.imports.readers.cells.preparation import prepare_cells
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RecordT, RowLocation
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.hidden_data import unread_content_findings
from saanphaen.workflows.imports.readers.interpretation.choices import (
    CONTINUED_ROW,
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    choice_key,
    get_chosen_value,
    reads_hidden,
    split_key,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import (
    Interpretation,
    InterpretationOutcome,
    InterpretationQuestion,
    RowRole,
)
from saanphaen.workflows.imports.readers.non_data_rows import is_note, is_signature
from saanphaen.workflows.imports.readers.owners.report import OwnerReport
from saanphaen.workflows.imports.readers.pipeline.doubts import with_doubt_questions
from saanphaen.workflows.imports.readers.pipeline.equal_headings import combined_columns
from saanphaen.workflows.imports.readers.pipeline.flat_tables import confirm_flat_tables
from saanphaen.workflows.imports.readers.pipeline.found_tables import (
    closest_table,
    quote_first_row,
    sheets_like_read_ones,
    sheets_with_figures,
)
from saanphaen.workflows.imports.readers.pipeline.odd_numbers import odd_numbers
from saanphaen.workflows.imports.readers.pipeline.possible_totals import possible_totals
from saanphaen.workflows.imports.readers.pipeline.search import InterpretationSearch
from saanphaen.workflows.imports.readers.pipeline.unused_columns import unused_columns
from saanphaen.workflows.imports.readers.pipeline.validation import (
    ALLOWED_VALUES,
    normalize,
    parse_range,
    validate_choices,
)
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, SheetRow, format_cell_value, join_truncated
from saanphaen.workflows.imports.readers.subtotals.finder import ask_about_subtotals
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number

_SPENDING_REPORT_PHRASES: Final = ("รหัสกรมจังหวัด", "ของจังหวัดที่ได้รับจัดสรรเงินงบประมาณ", "งบประมาณที่ส่วนกลางจัดสรรให้จังหวัด")

_ROLE_BY_FINDING: Final = {
    Code.JOINED: RowRole.DATA,
    Code.HEADING_GUESSED: RowRole.HEADING,
    Code.ROW_UNUSED: RowRole.REJECTED,
    Code.VACANT: RowRole.REJECTED,
}
_MAX_TITLE_CELLS: Final = 2

_MAX_TRIALS: Final = 16
_MAX_TRIAL_ROWS: Final = 40_000  # in all trials together


def refuse_spending_report(opened: OpenedFile) -> None:
    """Raise `FileUnreadable` if the file is the Comptroller General's spending report.

    An office's workbook that only includes one sheet of the report is accepted.
    """
    has_provinces = False
    report_sheets = 0
    for sheet in opened.sheets:
        cells = ["".join(cell.split()) for row in sheet.rows[:8] for cell in row.values if isinstance(cell, str)]
        text = " ".join(cells)
        lists_provinces = (
            "จังหวัด" in cells and "รายจ่ายลงทุน" in text and any(phrase in text for phrase in _SPENDING_REPORT_PHRASES)
        )
        has_provinces |= lists_provinces
        if lists_provinces or "ตั้งแต่ต้นปีงบประมาณ" in text:
            report_sheets += 1
    if has_provinces and 2 * report_sheets > len(opened.sheets):
        message = "Expected an office's list, but the file is the Comptroller General's spending report."
        raise FileUnreadable(message, reason=UnreadableReason.SPENDING_REPORT)


def account_for_rows(
    opened: OpenedFile,
    interpreter: Interpreter,
    record_starts: Collection[RowLocation],
    findings: Sequence[ReaderFinding],
) -> list[ReaderFinding]:
    """Complete the roles that a reader has set. Return findings for the rows and sheets that nothing explains."""
    roles = interpreter.roles
    for place in record_starts:
        roles.setdefault(place, RowRole.DATA)
    for finding in findings:
        if finding.at and finding.code in _ROLE_BY_FINDING:
            roles.setdefault(finding.at, _ROLE_BY_FINDING[finding.code])
    reported = {finding.sheet for finding in findings if finding.code in (Code.SHEET_UNUSED, Code.REPEATED_SHEET)}
    used = {place.sheet for place, role in roles.items() if role is RowRole.DATA}.union(
        place.sheet for place in record_starts
    ) - reported
    if any(finding.code is Code.OTHER_AREAS for finding in findings):  # These tables were read, then left out.
        used |= {table.sheet for table in interpreter.tables} - reported
    added: list[ReaderFinding] = []
    for sheet in opened.sheets:
        if sheet.name in used:
            added += _account_for_sheet(sheet, interpreter)
            continue
        for place in (RowLocation(sheet.name, row.number) for row in sheet.rows):
            if roles.get(place, RowRole.DATA) is RowRole.DATA:
                roles[place] = RowRole.REJECTED
        if sheet.rows and sheet.name not in reported:
            added.append(ReaderFinding(code=Code.SHEET_UNUSED, sheet=sheet.name))
    return added


def _account_for_sheet(sheet: Sheet, interpreter: Interpreter) -> Iterable[ReaderFinding]:
    """Give each remaining row of a sheet a role, and yield findings for unused and excluded rows."""
    roles = interpreter.roles
    top = min((table.range.first_row for table in interpreter.tables if table.sheet == sheet.name), default=0)
    area = parse_range(get_chosen_value(interpreter.user_choices, Aspect.RANGE, sheet=sheet.name) or "")
    excluded = []
    for row in sheet.rows:
        place = RowLocation(sheet.name, row.number)
        chosen_role = interpreter.chosen_role(place)
        if chosen_role and chosen_role is not RowRole.DATA:
            roles.setdefault(place, chosen_role)
            if chosen_role is RowRole.REJECTED:
                excluded.append(str(row.number))
        elif place not in roles:
            roles[place] = _unclaimed_role(row, is_above=row.number < top)
            if roles[place] is RowRole.REJECTED and area and not area.first_row <= row.number <= area.last_row:
                excluded.append(str(row.number))
            elif roles[place] is RowRole.REJECTED:
                yield ReaderFinding(code=Code.ROW_UNUSED, at=place, text="…")  # Its cells may hold personal data.
    if excluded:
        yield ReaderFinding(code=Code.ROWS_EXCLUDED, sheet=sheet.name, text=join_truncated(excluded))


def _unclaimed_role(row: SheetRow, *, is_above: bool) -> RowRole:
    """Guess the role of a row that the reader did not use. `is_above` means above the first table."""
    texts = [format_cell_value(value).strip() for value in row.values if not is_blank_cell(value)]
    has_number = any(read_number(text) is not None for text in texts)
    if is_above and (len(texts) <= _MAX_TITLE_CELLS or not has_number):
        return RowRole.HEADING
    if not texts or is_note(texts) or is_signature(texts, in_signature_block=False):
        return RowRole.NOTE
    return RowRole.REJECTED


@dataclass(frozen=True)
class Reading(Generic[RecordT]):
    """The result of a pass over a file. The driver adds the interpretation."""

    lines: Sequence[RecordT]
    # The problems and omissions to report.
    findings: Sequence[ReaderFinding]
    # The total amount of the records, if they have money.
    baht: Decimal | None = None
    interpretation: Interpretation = field(default_factory=Interpretation)
    # The number of amounts that `baht` omits.
    unreadable_amounts: int = 0
    # The records that are not in `lines` because their amount is unreadable.
    unreadable_lines: Sequence[RecordT] = ()


@dataclass(frozen=True)
class _Pass(Generic[RecordT]):
    """A reading, with the record of how it was made."""

    reading: Reading[RecordT]
    interpreter: Interpreter
    joined: Mapping[RowLocation, RowLocation] = field(default_factory=dict)
    """The rows that the user has joined to another, each with that row."""
    corrections: Sequence[InterpretationChoice] = ()
    """The user's corrections of cells that were applied before the reader ran."""


def interpret(
    content: bytes | OpenedFile,
    choices: Choices | None,
    read: Callable[[OpenedFile, Interpreter], Reading[RecordT]],
    *,
    keep_provisional_marks: bool = False,
    reads_series: bool = False,
    has_figures: bool = True,
    compare_records: Callable[[Sequence[RecordT]], Iterable[ReaderFinding]] = lambda _records: (),
    account: AccountRules[RecordT] | None = None,
) -> Reading[RecordT]:
    """Read a file. `read` makes one pass and must keep no state, because it is repeated with other choices.

    `keep_provisional_marks` keeps footnote marks after figures, such as the asterisk of 7.5*.
    `reads_series` says that a record collects independent rows, so only rows that the user joins are continued.
    `has_figures` says that the records hold amounts or statistics, so that doubts about them become questions.
    `compare_records` returns further findings, such as duplicates. It runs once, on the final records.
    With `account`, the interpretation lists the columns of numbers, and the file's own arithmetic is checked.

    Raises:
        FileUnreadable: The file cannot be opened, or `read` found no table in it.
        InvalidChoice: A choice has an unknown key, sheet or value.
    """
    opened = open_file(content, with_hidden=reads_hidden(choices)) if isinstance(content, bytes) else content
    refuse_spending_report(opened)
    user_choices = validate_choices(choices or {}, opened)

    search = partial(_search, opened, read, keep_provisional_marks=keep_provisional_marks)
    settled = _search_with_account(search, user_choices, account) if account else search(user_choices)
    best, joined, corrections = settled.reading, settled.joined, settled.corrections
    result = best.interpretation
    if joined:
        inherited = {place: result.roles.get(above, RowRole.REJECTED) for place, above in joined.items()}
        result = replace(result, roles={**result.roles, **inherited})
    starts = {line.at for line in best.lines}
    continued = [place for place, role in result.roles.items() if role is RowRole.DATA and place not in starts]
    if reads_series:
        continued = [place for place in continued if place in joined]
    result = replace(
        result, continued_rows=continued, choices=[*_with_skipped_sheets(result, best.findings), *corrections]
    )
    findings = [*best.findings, *compare_records(best.lines)]
    if has_figures:
        result = with_doubt_questions(result, findings, user_choices)
    findings += [
        *(ReaderFinding(code=Code.JOINED, at=place, other=above, kind="record") for place, above in joined.items()),
        *_assumption_findings(result),
        *_unused_choice_findings(user_choices, result),
        *map(question_finding, result.questions),
    ]
    return replace(best, findings=findings, interpretation=result)


def _search(
    opened: OpenedFile,
    read: Callable[[OpenedFile, Interpreter], Reading[RecordT]],
    user_choices: Choices,
    *,
    keep_provisional_marks: bool,
) -> _Pass[RecordT]:
    """Apply the user's corrections, and return the pass that fits the file's counts and totals best."""

    @lru_cache(maxsize=2)
    def read_with(*changes: tuple[str, str]) -> _Pass[RecordT]:
        interpreter = Interpreter({**user_choices, **dict(changes)})
        return _Pass(_read_once(opened, interpreter, read, keep_provisional_marks=keep_provisional_marks), interpreter)

    def attempt(changes: Choices) -> Interpretation:
        try:
            return read_with(*changes.items()).reading.interpretation
        except FileUnreadable:
            return Interpretation()

    has_cell_choices = any(key.startswith(f"{Aspect.CELL}:") for key in user_choices)
    corrections = list(remaining_corrections(opened, user_choices, attempt({}).choices)) if has_cell_choices else []
    if corrections:
        opened = with_corrections(opened, corrections)
        read_with.cache_clear()
    first_pass = read_with()
    joined: dict[RowLocation, RowLocation] = {}
    if CONTINUED_ROW in user_choices.values():
        opened, joined = with_joined_rows(
            opened, user_choices, first_pass.reading.interpretation, first_pass.reading.findings
        )
    if joined:
        read_with.cache_clear()
        first_pass = read_with()
    passes = min(_MAX_TRIALS, _MAX_TRIAL_ROWS // max(1, len(first_pass.reading.interpretation.roles)))
    search = InterpretationSearch(first_pass.reading.interpretation, user_choices, attempt, passes)
    result = search.run()
    best_pass = read_with(*search.settled.items()) if search.settled else first_pass
    return _Pass(replace(best_pass.reading, interpretation=result), best_pass.interpreter, joined, corrections)


def _search_with_account(
    search: Callable[[Choices], _Pass[RecordT]], user_choices: Choices, rules: AccountRules[RecordT]
) -> _Pass[RecordT]:
    """Search, and add the account. If rows add up their neighbours, search again without those rows."""

    def account_of(settled: _Pass[RecordT]) -> FileAccount[RecordT]:
        return FileAccount(rules, settled.reading.lines, settled.reading.interpretation, settled.interpreter)

    settled = search(user_choices)
    account = account_of(settled)
    outcomes = {"read": settled.reading.interpretation.outcome}
    answers = Interpreter(user_choices)
    totals = [
        RowLocation(sheet, row)
        for sheet, rows in account.sum_rows().items()
        if ask_about_subtotals(answers, sheet, rows, "subtotals", propose_subtotal=True)
        for row in rows
    ]
    if totals:  # Their parts are known, so the reader skips them like notes instead of looking for parts again.
        notes = {choice_key(Aspect.ROW, str(place.row), place.sheet): RowRole.NOTE.value for place in totals}
        settled = search({**user_choices, **notes})
        account = account_of(settled)
    reading = settled.reading
    result = reading.interpretation
    about_sums = answers.result(result.outcome)
    outcomes = {"skip": result.outcome, **outcomes} if len(about_sums.choices) == 1 else {}
    result = replace(
        result,
        roles={**result.roles, **dict.fromkeys(totals, RowRole.TOTAL)} if totals else result.roles,
        choices=[*result.choices, *about_sums.choices],
        questions=[*(replace(question, outcomes=outcomes) for question in about_sums.questions), *result.questions],
    )
    findings = [*reading.findings, *account.doubts(reading.findings)]
    return replace(settled, reading=replace(reading, findings=findings, interpretation=account.with_columns(result)))


def _with_skipped_sheets(result: Interpretation, findings: Sequence[ReaderFinding]) -> list[InterpretationChoice]:
    """Return the choices, in which a sheet that only repeats others is skipped, so that the user can include it."""
    repeated = {finding.sheet for finding in findings if finding.code is Code.REPEATED_SHEET}
    return [
        replace(choice, value="skip") if choice.aspect is Aspect.SHEET and choice.sheet in repeated else choice
        for choice in result.choices
    ]


def with_fewer_doubts(
    result: Interpretation, findings: Sequence[ReaderFinding], choices: Choices
) -> tuple[Interpretation, list[ReaderFinding]]:
    """Ask about the doubts again, after a caller has left out some records together with their findings."""
    result = with_doubt_questions(result, findings, dict(normalize(key, value) for key, value in choices.items()))
    others = (finding for finding in findings if finding.code is not Code.QUESTION)
    return result, [*others, *map(question_finding, result.questions)]


def question_finding(question: InterpretationQuestion) -> ReaderFinding:
    """Return the finding of a question. Its `field` is the key that answers it."""
    choice = question.choice
    source = question.choice.source
    place = RowLocation(source.sheet, source.row) if source and source.row else None
    return ReaderFinding(code=Code.QUESTION, at=place, sheet=choice.sheet, field=choice.key, kind=question.reason)


def _read_once(
    opened: OpenedFile,
    interpreter: Interpreter,
    read: Callable[[OpenedFile, Interpreter], Reading[RecordT]],
    *,
    keep_provisional_marks: bool,
) -> Reading[RecordT]:
    """Read the file once, then add the findings and filter the questions in the way all readers share."""
    prepared, skipped = prepare_cells(opened, interpreter, keep_provisional_marks=keep_provisional_marks)
    unread = [*unread_content_findings(opened), *skipped]
    try:
        reading = read(prepared, interpreter)
    except FileUnreadable as error:
        if error.reason is UnreadableReason.NO_TABLE:
            account_for_rows(prepared, interpreter, (), ())
            if (owners := OwnerReport(interpreter)).takes_nothing:
                raise owners.refusal(interpreter.result(InterpretationOutcome(0))) from error
            for question in interpreter.unknown_table_questions[:1]:
                interpreter.add_question(question)
            error.found_table = closest_table(interpreter)
            error.first_row = quote_first_row(prepared)
            error.causes = list(dict.fromkeys([*unread, *error.causes]))
            error.interpretation = interpreter.result(InterpretationOutcome(0))
        raise
    findings = [*unread, *reading.findings]
    findings += account_for_rows(prepared, interpreter, [line.at for line in reading.lines], findings)
    result = interpreter.result(InterpretationOutcome(len(reading.lines), reading.baht, reading.unreadable_amounts))
    findings += possible_totals(prepared, interpreter, result, (line.at for line in reading.lines))
    result = confirm_flat_tables(result, findings)
    findings += list(unused_columns(prepared, result, findings))
    findings += list(odd_numbers(prepared, result, findings))
    findings += list(combined_columns(interpreter.alternating_columns, result, findings))
    unused_sheets = {
        finding.sheet
        for finding in findings
        if finding.sheet and finding.code in (Code.SHEET_UNUSED, Code.REPEATED_SHEET)
    }
    questions = [
        question
        for question in result.questions
        if question.choice.sheet not in unused_sheets or _can_add_rows(question)
    ]
    lookalikes = sheets_like_read_ones(interpreter.table_cells, unused_sheets)
    questions += [
        question
        for question in interpreter.unknown_table_questions
        if _sheet_choice(interpreter, question.choice.sheet) == "read"
        or (question.choice.sheet in lookalikes and question.reason == "other_headings_unknown")
    ]
    asked_sheets = {question.choice.sheet for question in questions}
    questions += _ask_about_unread_sheets(
        interpreter, sheets_with_figures(interpreter.table_cells, unused_sheets) - asked_sheets
    )
    repeated = {finding.sheet for finding in findings if finding.code is Code.REPEATED_SHEET}
    questions = [
        question
        for question in questions
        if question.choice.sheet not in repeated or question.choice.aspect is Aspect.SHEET
    ]
    checks = [check for check in result.checks if check.source.sheet not in repeated]
    findings = [
        replace(finding, code=Code.SHEET_SKIPPED)
        if finding.code is Code.SHEET_UNUSED and _sheet_choice(interpreter, finding.sheet) == "skip"
        else finding
        for finding in findings
    ]
    owners = OwnerReport(interpreter, repeated)
    result = owners.added_to(replace(result, questions=questions, checks=checks))
    return replace(reading, findings=owners.findings(findings), interpretation=result)


def _ask_about_unread_sheets(
    interpreter: Interpreter, sheets: Collection[str | None]
) -> Iterator[InterpretationQuestion]:
    """Ask whether to read each of these sheets whose headings are unknown. The answer "read" asks about its columns."""
    for sheet in dict.fromkeys(question.choice.sheet for question in interpreter.unknown_table_questions):
        if sheet in sheets and not _sheet_choice(interpreter, sheet):
            choice = InterpretationChoice(
                aspect=Aspect.SHEET,
                sheet=sheet,
                value="skip",
                origin=ChoiceOrigin.ASSUMED,
                options=ALLOWED_VALUES[Aspect.SHEET],
            )
            yield InterpretationQuestion(choice=choice, reason="unread_sheet", facts={"text": sheet or ""})


def _can_add_rows(question: InterpretationQuestion) -> bool:
    return question.choice.aspect in (
        Aspect.SHEET,
        Aspect.COLUMN,
        Aspect.PERIOD,
        Aspect.OTHER_PROVINCES,
        Aspect.YEARLY_VALUE,
    )


def _sheet_choice(interpreter: Interpreter, sheet: str | None) -> str | None:
    return get_chosen_value(interpreter.user_choices, Aspect.SHEET, sheet=sheet)


def _assumption_findings(result: Interpretation) -> list[ReaderFinding]:
    """Report once each area and unit of money that the file does not state."""
    asked_keys = {question.choice.key for question in result.questions}
    assumed = (
        choice for choice in result.choices if choice.origin is ChoiceOrigin.ASSUMED and choice.key not in asked_keys
    )
    values = dict.fromkeys(
        (choice.aspect, choice.value) for choice in assumed if choice.aspect in (Aspect.AREA, Aspect.MONEY_UNIT)
    )
    return [ReaderFinding(code=Code.ASSUMED, kind=aspect, text=value) for aspect, value in values]


def _unused_choice_findings(user_choices: Choices, result: Interpretation) -> Iterator[ReaderFinding]:
    """Report the choices that had no effect.

    They are not errors, because one correction can make another obsolete.
    """
    if not user_choices:
        return
    applied = {
        choice_key(choice.aspect, subject, sheet)
        for choice in result.choices
        if choice.aspect not in ALLOWED_VALUES or not choice.options or choice.value in choice.options
        for subject in (choice.subject, "")
        for sheet in (choice.sheet, None)
    }
    sheets = {place.sheet for place in result.roles}
    continued = set(result.continued_rows)
    applied.add(Aspect.HIDDEN_CONTENT)  # It took effect when the file was opened.
    for key, value in user_choices.items():
        aspect, subject, sheet = split_key(key)
        if aspect is Aspect.DOUBT:
            continue  # Once its rows have changed, the question is gone or is asked again.
        if aspect is Aspect.ROW:
            places = [RowLocation(name, int(subject)) for name in ([sheet] if sheet else sheets)]
            is_used = any(
                place in continued if value == CONTINUED_ROW else result.roles.get(place) == value for place in places
            )
        else:
            is_used = key in applied or (aspect is Aspect.RECORD_START and subject.isdecimal())
        if not is_used:
            yield ReaderFinding(code=Code.CHOICE_UNUSED, sheet=sheet, text=f"{key}={value}")
