"""A sheet that is pasted into a table with one choice for each fixed row: what is not sure is left empty, and told."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from functools import cache

from flask_babel import gettext as _

from web.core.task_forms.bulk_entry.choice_sheets import NUMBER, Entry, Question, Role, Sheet, read_sheet
from web.core.task_forms.bulk_entry.line_answers import Answer, Answers, differing
from web.core.task_forms.bulk_entry.paste_report import Put, Typed, Written, accepted_words, short
from web.core.task_forms.bulk_entry.row_matching import Rows
from web.core.task_forms.field_tree import Node
from workflows.imports.readers.pasted import Line, counts


def choose(node: Node, lines: Sequence[Line], now: Typed, written: Written, *, first: int) -> Put:
    """Set the choice of each row that a line names; lines that name none go in order, from the row `first` on."""
    question, put = _question(node, written), Put()
    sheet = read_sheet(lines, question)
    entries = [entry for entry in sheet.entries if entry.line.text]
    reader = Answers(question, entries)
    in_order = not any(entry.texts(Role.NAME, Role.FACT) or _names_elsewhere(entry, question) for entry in entries)
    meant = _in_order(sheet, question, first, put) if in_order else _by_name(entries, question, put)
    said: dict[int, list[Answer]] = {}
    people: dict[int, dict[str, None]] = {}
    is_unsure = False  # a line that has found no row may deny what is proposed for one
    for entry, rows in zip(entries, meant, strict=False):
        answer = reader.of(entry, " ".join(question.rows.names[row] for row in rows))
        if len(rows) == 1:
            said.setdefault(rows[0], []).append(answer)
            if question.usual and answer.code not in {"", question.denial}:
                people.setdefault(rows[0], {})[short(" ".join(entry.texts(Role.NAME)))] = None
            continue
        is_unsure |= bool(rows) or not answer.code or answer.code != question.usual
        _without_row(entry, rows, answer, question, put, is_list=any(meant))
    for row, answers in sorted(said.items()):
        _answer(node, row, answers, question, now, put=put)
    put.remarks += [_as_one(row, [*names], question) for row, names in sorted(people.items()) if len(names) > 1]
    if any(answer.by_name_only for answers in said.values() for answer in answers):
        label = next((one.label for one in question.asked.options if one.code == question.usual), question.usual)
        put.remarks.append(_("The list has only names, so everybody on it is marked “%(answer)s”.", answer=label))
    if any(meant):
        is_whole = any(entry.has(Role.SIGNATURE) for entry in entries)
        is_whole |= any(answer.code == question.usual for answers in said.values() for answer in answers)
        _pass_over(node, [*said], question, now, put, empties=(is_whole or is_unsure) and (not in_order or 0 in said))
    elif put.strangers and not any(question.choice(cell) for entry in entries for cell in entry.line.cells):
        put.remarks += filter(None, [accepted_words(question.asked)])
    for heading in dict.fromkeys(column.guessed for entry in entries for column in entry.columns if column.guessed):
        put.tell_guessed(heading, question.asked)
    put.tell_joined(sheet.joined)
    put.leave_out_titles(sheet.titles)
    put.remarks += [
        _("Everything from “%(text)s” onwards was ignored.", text=short(line.text)) for line in sheet.rest[:1]
    ]
    return put


def _as_one(row: int, names: Sequence[str], question: Question) -> str:
    facts = {"number": row + 1, "name": short(question.rows.names[row]), "names": "”, “".join(names)}
    return str(_("Row %(number)s, “%(name)s”, counts once, though several lines name it: “%(names)s”.", **facts))


def _question(node: Node, written: Written) -> Question:
    asked, *why = (child for child in node.field.children if child.has_value)

    @cache
    def choice(cell: str) -> str:
        return "".join(written(asked, cell).get(asked.name, ())) if cell else ""

    proposed = {choice(str(row.base.get(asked.key) or "")) for row in node.children}
    usual = asked.mark_all.code if asked.mark_all else proposed.pop() if len(proposed) == 1 else ""
    return Question(node.field, asked, next(iter(why), None), Rows(node), choice, usual)


def _names_elsewhere(entry: Entry, question: Question) -> bool:
    """Tell whether a column whose heading is not known may say whom a line is about."""
    others = [cell for cell in entry.texts(Role.OTHER) if not counts(cell)]
    return bool(others and (question.usual or question.rows.named(others)))


def _in_order(sheet: Sheet, question: Question, first: int, put: Put) -> list[list[int]]:
    """Return the row of each line by its number, else its place; none unless there is just one line for each row."""
    names, lines = question.rows.names, [entry.line for entry in sheet.entries]
    filled = [line for line in lines if line.text]
    if not filled:
        return []
    numbers = [int(found[1]) for line in filled if counts(line.cells[0]) and (found := NUMBER.match(line.cells[0]))]
    is_numbered = len(numbers) == len(filled)
    count = len(filled if is_numbered else lines)
    first = 0 if count == len(names) else first
    lowest = min(numbers, default=0)
    places = [one - lowest for one in numbers] if is_numbered else [at for at, line in enumerate(lines) if line.text]
    label = next((child.label for child in reversed(question.parent.children) if child.shown), question.parent.label)
    advice = _(
        "Paste them together with the column “%(label)s”, or one line for each row in the order below.", label=label
    )
    if count != len(names) - first:
        facts = {"count": count, "rows": len(names) - first}
        told = _("Nothing was filled in: %(count)s lines without names were pasted for %(rows)s rows.", **facts)
    elif is_numbered and (sorted(places) != list(range(count)) or lowest not in {1, first + 1}):
        told = _("Nothing was filled in: the line numbers do not match the row numbers.")
    else:
        put.remarks.append(
            _(
                "The lines have no names, so they were filled in order, starting at row %(number)s, “%(name)s”. Check"
                " that each is in the right row.",
                number=first + 1,
                name=short(names[first]),
            )
        )
        return [[first + place] for place in places]
    put.refusal = f"{told} {advice}"
    return []


def _by_name(entries: Sequence[Entry], question: Question, put: Put) -> list[list[int]]:
    """Return the rows that each line may mean; rows of the same words are taken one after the other."""
    rows, found = question.rows, list[list[int]]()
    taken: set[int] = set()
    for entry in entries:
        meant = rows.named(entry.texts(Role.NAME, Role.REMARK, Role.OTHER)) or rows.begun(entry.texts(Role.NAME))
        if len(meant) > 1 and not question.usual:
            meant = [row for row in rows.guessed(entry.texts(Role.NAME, Role.FACT)) if row in meant] or meant
        if len({rows.names[row] for row in meant}) == 1:
            meant = [next((row for row in meant if row not in taken), meant[0])]
            taken.update(meant)
        found.append(meant)
    guesses = [
        [] if meant else rows.guessed(_hints(entry, question)) for entry, meant in zip(entries, found, strict=True)
    ]
    times = Counter(row for guess in guesses for row in guess)
    for at, guess in enumerate(guesses):
        if len(guess) == 1 and times[guess[0]] == 1 and guess[0] not in taken:
            found[at] = guess
            facts = {"text": short(entries[at].line.text), "name": short(rows.names[guess[0]])}
            put.remarks.append(_("“%(text)s” was taken to mean “%(name)s”.", **facts))
    return found


def _hints(entry: Entry, question: Question) -> list[str]:
    """Return the cells by which a row may be guessed: a speaker only where the sheet has no column for the text."""
    if question.usual or not entry.is_headed:
        return entry.texts(Role.NAME)
    return [] if entry.texts(Role.NAME) else entry.texts(Role.FACT)


def _without_row(
    entry: Entry, rows: Sequence[int], answer: Answer, question: Question, put: Put, *, is_list: bool
) -> None:
    line = entry.line
    if rows:
        names = "”, “".join(short(question.rows.names[row]) for row in rows[:3])
        facts = {"number": line.number, "text": line.text, "names": names}
        put.remarks.append(_("Line %(number)s: “%(text)s” matches several rows, such as “%(names)s”.", **facts))
        put.unread += 1
        return
    put.strangers.append(line)
    if answer.code and answer.code == question.usual and (is_list or not answer.by_name_only):
        cells = entry.texts(Role.NAME, Role.FACT)
        cells = [cell[found.end() :] if (found := NUMBER.match(cell)) else cell for cell in cells]
        put.came.append(Line(line.number, [cell for cell in cells if not question.choice(cell)]))


def _answer(node: Node, at: int, answers: Sequence[Answer], question: Question, now: Typed, *, put: Put) -> None:
    """Write what the lines of one row say; where they leave a doubt, what stood there is not what was pasted."""
    row, codes = node.children[at].row, {answer.code for answer in answers}
    doubt = next((answer.doubt for answer in answers if answer.doubt), "")
    doubt = doubt or (differing(question, codes) if len(codes) > 1 else "")
    name = question.asked.in_row(node.field, row).name
    now[name] = ["" if doubt else answers[0].code]
    if doubt:
        put.unread += len(answers)
        facts = {"number": at + 1, "name": short(question.rows.names[at]), "why": doubt}
        put.ask(_("Row %(number)s, “%(name)s”, is left for you to choose. %(why)s", **facts), [name])
    else:
        put.count += len(answers)
    if question.reason is not None:
        name = question.reason.in_row(node.field, row).name
        for text in (text for answer in answers for text in answer.reasons):
            there = "".join(now.get(name, ())).strip()
            now[name] = [there if text in there else f"{there}\n{text}".strip()]


def _pass_over(node: Node, taken: Sequence[int], question: Question, now: Typed, put: Put, *, empties: bool) -> None:
    """Tell of the rows that no line names; where the sheet may deny what was only proposed, that is emptied."""
    stay = []
    for at in sorted(set(range(len(node.children))) - set(taken)):
        entry, name = question.asked.in_row(node.field, node.children[at].row), short(question.rows.names[at])
        if empties and question.usual and "".join(now.get(entry.name, ())) in {question.usual, ""}:
            now[entry.name] = [""]
            put.ask(_("No line was found for “%(name)s”: please choose its answer.", name=name), [entry.name])
        else:
            stay.append(str(at + 1))
    if stay:
        put.remarks.append(_("No line for rows %(numbers)s: their values are unchanged.", numbers=", ".join(stay)))
