"""Pastes a sheet into a table that has one choice for each fixed row.

A typical case is an attendance sheet that is pasted into the list of invitees. A "line" is pasted text, and a "row"
belongs to the form. `default_code` is the answer that a name alone implies, such as "attended". Uncertain answers are
left empty and reported to the user.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from functools import cache

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.bulk_entry.choice_sheets import (
    LEADING_NUMBER,
    ColumnRole,
    PastedSheet,
    RowQuestion,
    SheetEntry,
    read_sheet,
)
from saanphaen.web.core.task_forms.bulk_entry.line_answers import AnswerReader, LineAnswer, describe_conflicting_answers
from saanphaen.web.core.task_forms.bulk_entry.paste_report import (
    CellConverter,
    FormInputs,
    PasteReport,
    describe_accepted_values,
    shorten_quote,
)
from saanphaen.web.core.task_forms.bulk_entry.row_matching import RowMatcher
from saanphaen.web.core.task_forms.field_tree import FieldNode
from saanphaen.workflows.imports.readers.pasted.rows import PastedLine, is_running_number


def paste_choices(
    node: FieldNode, lines: Sequence[PastedLine], inputs: FormInputs, convert_cell: CellConverter, *, first_row: int
) -> PasteReport:
    """Set the choice of each row that a line names. Lines without names are applied in order from `first_row`."""
    question = _build_question(node, convert_cell)
    report = PasteReport()
    sheet = read_sheet(lines, question)
    entries = [entry for entry in sheet.entries if entry.line.text]
    reader = AnswerReader(question, entries)
    match_by_position = not any(
        entry.texts(ColumnRole.NAME, ColumnRole.ROW_DETAIL) or _may_name_in_unknown_column(entry, question)
        for entry in entries
    )
    rows_per_entry = (
        _match_by_position(sheet, question, first_row, report)
        if match_by_position
        else _match_by_name(entries, question, report)
    )
    answers_by_row: dict[int, list[LineAnswer]] = {}
    names_by_row: dict[int, dict[str, None]] = {}
    is_unsure = False  # An unmatched line may contradict the answer proposed for some row.
    for entry, rows in zip(entries, rows_per_entry, strict=False):
        answer = reader.read_answer(entry, " ".join(question.rows.names[row] for row in rows))
        if len(rows) == 1:
            answers_by_row.setdefault(rows[0], []).append(answer)
            if question.default_code and answer.code not in {"", question.negative_code}:
                names_by_row.setdefault(rows[0], {})[shorten_quote(" ".join(entry.texts(ColumnRole.NAME)))] = None
            continue
        is_unsure |= bool(rows) or not answer.code or answer.code != question.default_code
        _report_unmatched_line(entry, rows, answer, question, report, any_line_matched=any(rows_per_entry))
    for row, answers in sorted(answers_by_row.items()):
        _apply_answers(node, row, answers, question, inputs, report=report)
    report.remarks += [
        _describe_duplicate_names(row, [*names], question)
        for row, names in sorted(names_by_row.items())
        if len(names) > 1
    ]
    if any(answer.by_name_only for answers in answers_by_row.values() for answer in answers):
        label = next(
            (option.label for option in question.choice_field.options if option.code == question.default_code),
            question.default_code,
        )
        report.remarks.append(_("The list has only names, so everybody on it is marked “%(answer)s”.", answer=label))
    if any(rows_per_entry):
        # Signatures or default answers suggest a full attendance list, so unlisted rows lose their default answer.
        is_complete_list = any(entry.has(ColumnRole.SIGNATURE) for entry in entries)
        is_complete_list |= any(
            answer.code == question.default_code for answers in answers_by_row.values() for answer in answers
        )
        _report_unmatched_rows(
            node,
            [*answers_by_row],
            question,
            inputs,
            report,
            clear_defaults=(is_complete_list or is_unsure) and (not match_by_position or 0 in answers_by_row),
        )
    elif report.unmatched and not any(question.choice(cell) for entry in entries for cell in entry.line.cells):
        report.remarks += filter(None, [describe_accepted_values(question.choice_field)])
    for heading in dict.fromkeys(
        column.guessed_heading for entry in entries for column in entry.columns if column.guessed_heading
    ):
        report.report_guessed_column(heading, question.choice_field)
    report.report_joined_lines(sheet.continuation_lines)
    report.report_skipped_titles(sheet.titles)
    report.remarks += [
        _("Everything from “%(text)s” onwards was ignored.", text=shorten_quote(line.text))
        for line in sheet.ignored_lines[:1]
    ]
    return report


def _describe_duplicate_names(row: int, names: Sequence[str], question: RowQuestion) -> str:
    placeholders = {"number": row + 1, "name": shorten_quote(question.rows.names[row]), "names": "”, “".join(names)}
    return str(_("Row %(number)s, “%(name)s”, counts once, though several lines name it: “%(names)s”.", **placeholders))


def _build_question(node: FieldNode, convert_cell: CellConverter) -> RowQuestion:
    """Describe the choice that each row needs. Its default is the "mark all" option or the rows' common value."""
    choice_field, *reason_fields = (child for child in node.field.children if child.has_value)

    @cache
    def choice(cell: str) -> str:
        return "".join(convert_cell(choice_field, cell).get(choice_field.name, ())) if cell else ""

    proposed = {choice(str(row.base.get(choice_field.key) or "")) for row in node.children}
    if choice_field.mark_all:
        default_code = choice_field.mark_all.code
    elif len(proposed) == 1:
        default_code = proposed.pop()
    else:
        default_code = ""
    return RowQuestion(
        parent=node.field,
        choice_field=choice_field,
        reason=next(iter(reason_fields), None),
        rows=RowMatcher(node),
        choice=choice,
        default_code=default_code,
    )


def _may_name_in_unknown_column(entry: SheetEntry, question: RowQuestion) -> bool:
    """Return whether a column with an unknown heading may name the subject of the line."""
    unknown_cells = [cell for cell in entry.texts(ColumnRole.UNRECOGNISED) if not is_running_number(cell)]
    return bool(unknown_cells and (question.default_code or question.rows.match_full_name(unknown_cells)))


def _match_by_position(
    sheet: PastedSheet, question: RowQuestion, first_row: int, report: PasteReport
) -> list[list[int]]:
    """Return the row of each line by its number or position, or nothing unless each row has exactly one line."""
    names = question.rows.names
    lines = [entry.line for entry in sheet.entries]
    nonempty_lines = [line for line in lines if line.text]
    if not nonempty_lines:
        return []
    numbers = [
        int(match[1])
        for line in nonempty_lines
        if is_running_number(line.cells[0]) and (match := LEADING_NUMBER.match(line.cells[0]))
    ]
    is_numbered = len(numbers) == len(nonempty_lines)
    count = len(nonempty_lines if is_numbered else lines)
    first_row = 0 if count == len(names) else first_row
    lowest = min(numbers, default=0)
    offsets = (
        [number - lowest for number in numbers]
        if is_numbered
        else [index for index, line in enumerate(lines) if line.text]
    )
    label = next((child.label for child in reversed(question.parent.children) if child.shown), question.parent.label)
    advice = _(
        "Paste them together with the column “%(label)s”, or one line for each row in the order below.", label=label
    )
    if count != len(names) - first_row:
        placeholders = {"count": count, "rows": len(names) - first_row}
        message = _(
            "Nothing was filled in: %(count)s lines without names were pasted for %(rows)s rows.", **placeholders
        )
    elif is_numbered and (sorted(offsets) != list(range(count)) or lowest not in {1, first_row + 1}):
        message = _("Nothing was filled in: the line numbers do not match the row numbers.")
    else:
        report.remarks.append(
            _(
                "The lines have no names, so they were filled in order, starting at row %(number)s, “%(name)s”. Check"
                " that each is in the right row.",
                number=first_row + 1,
                name=shorten_quote(names[first_row]),
            )
        )
        return [[first_row + offset] for offset in offsets]
    report.refusal = f"{message} {advice}"
    return []


def _match_by_name(entries: Sequence[SheetEntry], question: RowQuestion, report: PasteReport) -> list[list[int]]:
    """Return the candidate rows of each line. Rows with identical names are assigned in order."""
    rows = question.rows
    rows_per_entry = list[list[int]]()
    assigned_rows: set[int] = set()
    for entry in entries:
        candidates = rows.match_full_name(
            entry.texts(ColumnRole.NAME, ColumnRole.REMARK, ColumnRole.UNRECOGNISED)
        ) or rows.match_partial_name(entry.texts(ColumnRole.NAME))
        if len(candidates) > 1 and not question.default_code:
            candidates = [
                row for row in rows.guess_rows(entry.texts(ColumnRole.NAME, ColumnRole.ROW_DETAIL)) if row in candidates
            ] or candidates
        if len({rows.names[row] for row in candidates}) == 1:
            candidates = [next((row for row in candidates if row not in assigned_rows), candidates[0])]
            assigned_rows.update(candidates)
        rows_per_entry.append(candidates)
    guesses = [
        [] if candidates else rows.guess_rows(_hints(entry, question))
        for entry, candidates in zip(entries, rows_per_entry, strict=True)
    ]
    guess_counts = Counter(row for guess in guesses for row in guess)
    for index, guess in enumerate(guesses):
        if len(guess) == 1 and guess_counts[guess[0]] == 1 and guess[0] not in assigned_rows:
            rows_per_entry[index] = guess
            placeholders = {
                "text": shorten_quote(entries[index].line.text),
                "name": shorten_quote(rows.names[guess[0]]),
            }
            report.remarks.append(_("“%(text)s” was taken to mean “%(name)s”.", **placeholders))
    return rows_per_entry


def _hints(entry: SheetEntry, question: RowQuestion) -> list[str]:
    """Return the cells from which a line's row may be guessed.

    If the rows are long texts such as opinions, details such as the speaker are used only if the line lacks the text.
    """
    if question.default_code or not entry.has_column_headings:
        return entry.texts(ColumnRole.NAME)
    return [] if entry.texts(ColumnRole.NAME) else entry.texts(ColumnRole.ROW_DETAIL)


def _report_unmatched_line(
    entry: SheetEntry,
    rows: Sequence[int],
    answer: LineAnswer,
    question: RowQuestion,
    report: PasteReport,
    *,
    any_line_matched: bool,
) -> None:
    """Record a line that matches several rows or none."""
    line = entry.line
    if rows:
        names = "”, “".join(shorten_quote(question.rows.names[row]) for row in rows[:3])
        placeholders = {"number": line.number, "text": line.text, "names": names}
        report.remarks.append(
            _("Line %(number)s: “%(text)s” matches several rows, such as “%(names)s”.", **placeholders)
        )
        report.unreadable_count += 1
        return
    report.unmatched.append(line)
    if answer.code and answer.code == question.default_code and (any_line_matched or not answer.by_name_only):
        cells = entry.texts(ColumnRole.NAME, ColumnRole.ROW_DETAIL)
        cells = [cell[match.end() :] if (match := LEADING_NUMBER.match(cell)) else cell for cell in cells]
        report.unlisted_attendees.append(PastedLine(line.number, [cell for cell in cells if not question.choice(cell)]))


def _apply_answers(
    node: FieldNode,
    row_index: int,
    answers: Sequence[LineAnswer],
    question: RowQuestion,
    inputs: FormInputs,
    *,
    report: PasteReport,
) -> None:
    """Write the pasted answers into a row.

    If they are ambiguous, clear it so that its old value does not look pasted.
    """
    row = node.children[row_index].row
    codes = {answer.code for answer in answers}
    doubt = next((answer.doubt for answer in answers if answer.doubt), "")
    doubt = doubt or (describe_conflicting_answers(question, codes) if len(codes) > 1 else "")
    name = question.choice_field.in_row(node.field, row).name
    inputs[name] = ["" if doubt else answers[0].code]
    if doubt:
        report.unreadable_count += len(answers)
        placeholders = {"number": row_index + 1, "name": shorten_quote(question.rows.names[row_index]), "why": doubt}
        report.request_input(
            _("Row %(number)s, “%(name)s”, is left for you to choose. %(why)s", **placeholders), [name]
        )
    else:
        report.count += len(answers)
    if question.reason is not None:
        name = question.reason.in_row(node.field, row).name
        for text in (text for answer in answers for text in answer.reasons):
            existing_text = "".join(inputs.get(name, ())).strip()
            inputs[name] = [existing_text if text in existing_text else f"{existing_text}\n{text}".strip()]


def _report_unmatched_rows(
    node: FieldNode,
    matched_rows: Sequence[int],
    question: RowQuestion,
    inputs: FormInputs,
    report: PasteReport,
    *,
    clear_defaults: bool,
) -> None:
    """Report the rows that no line names, and clear proposed answers that the sheet may contradict."""
    unchanged_numbers = []
    for row_index in sorted(set(range(len(node.children))) - set(matched_rows)):
        form_field = question.choice_field.in_row(node.field, node.children[row_index].row)
        name = shorten_quote(question.rows.names[row_index])
        if (
            clear_defaults
            and question.default_code
            and "".join(inputs.get(form_field.name, ())) in {question.default_code, ""}
        ):
            inputs[form_field.name] = [""]
            report.request_input(
                _("No line was found for “%(name)s”: please choose its answer.", name=name), [form_field.name]
            )
        else:
            unchanged_numbers.append(str(row_index + 1))
    if unchanged_numbers:
        report.remarks.append(
            _("No line for rows %(numbers)s: their values are unchanged.", numbers=", ".join(unchanged_numbers))
        )
