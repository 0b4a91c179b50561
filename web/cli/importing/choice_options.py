"""The options that correct how a file is read. All commands that read or import a list share them.

The reader makes choices, such as which rows are headings, and asks a question when it is unsure. A choice's key has the
form `ASPECT[:SUBJECT][@SHEET]`, such as `column:C@Sheet1`.
"""

from __future__ import annotations

import re
import shlex
from functools import partial, wraps
from typing import TYPE_CHECKING, Any, Final

import click

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterator, Sequence

    from saanphaen.workflows.imports.readers.interpretation.choices import InterpretationChoice
    from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion

_PREFIX: Final = "choice_"
_KINDS_WITH_YEAR_COLUMNS: Final = ("projects", "indicators")
_OPTIONS: Final = {
    "sheet": ("NAME", "Read only this sheet. NAME=skip skips it instead."),
    "range": ("A3:K120", "The cells of the table, including its header."),
    "header_rows": ("ROWS", "The header rows: 3, 3-4 or none."),
    "column": ("C=MEANING", "What a column contains, such as C=name, F=2571 (Buddhist era) or G=ignore."),
    "row": ("N=ROLE", "What a row or range (10-40) is: record, continued, data, heading, total, note or rejected."),
    "cell": ("D7=TEXT", "The text to read in a cell. For a text with @, use --choose cell:D7=TEXT."),
    "hidden_content": ("ACTION", "What to do with hidden sheets and columns: skip or read."),
    "layout": ("LAYOUT", "How rows are read: flat (every row is a record) or printed."),
    "record_start": ("RULE", "Where a project begins: row, number or amount."),
    "money_unit": ("UNIT", "The unit of the amounts: baht, thousand or million."),
    "area": ("AREA", "The area of the values that name none, such as TH or TH-52."),
    "rows_of": ("NAME", "Also take the rows of this province or budget unit, or of 'empty'. NAME=skip leaves them."),
    "period": ("YEAR", "The period of the values that name none, such as 2569 or 2569-12 (Buddhist era)."),
    "date_order": ("ORDER", "The order of day and month: dmy or mdy."),
    "measure_name": ("NAME=NEW", "Another name for the measure that was read as NAME."),
    "measure_unit": ("NAME=UNIT", "The unit of the measure that was read as NAME."),
    "choose": ("KEY=VALUE", "Any choice by its key, such as mismatch=accept."),
}


def choice_options(function: Callable[..., None], *, without: Collection[str] = ()) -> Callable[..., None]:
    """Add the options to a command, which receives them together as `choices`."""
    names = [name for name in _OPTIONS if name not in without]

    @wraps(function)
    def command(*args: Any, **values: Any) -> None:
        choices = {key: value for name in names for key, value in values.pop(f"{_PREFIX}{name}")}
        function(*args, choices=choices, **values)

    for name in reversed(names):
        metavar, text = _OPTIONS[name]
        parse = partial(_parse, name)
        add_option = click.option(
            _flag(name), f"{_PREFIX}{name}", multiple=True, metavar=metavar, help=text, callback=parse
        )
        add_option(command)
    return command


def choice_options_without(*names: str) -> Callable[[Callable[..., None]], Callable[..., None]]:
    """Add the options to a command that uses some of their names itself. `--choose` still sets those choices."""
    return partial(choice_options, without=names)


def heading_option(function: Callable[..., None]) -> Callable[..., None]:
    """Add the option that corrects the outline of a Word document. The command receives it as `levels`."""
    text = "The heading level of paragraph N in a Word document: 1 to 9, or 0 for ordinary text."
    add_option = click.option(
        "--heading", "levels", multiple=True, metavar="N=LEVEL", help=text, callback=_parse_levels
    )
    return add_option(function)


def _parse_levels(_context: click.Context, _option: click.Parameter, texts: Sequence[str]) -> dict[int, int]:
    levels = {}
    for text in texts:
        if not (match := re.fullmatch(r"([0-9]{1,7})=([0-9])", text)):
            raise click.BadParameter(f"Expected N=LEVEL, such as 12=2, but got '{text}'. [invalid_choice]")
        levels[int(match[1])] = int(match[2])
    return levels


def answer_option(choice: InterpretationChoice, value: str) -> str:
    """Return the option of the running command that gives a choice this value."""
    context = click.get_current_context(silent=True)
    if context is not None and choice.subject == "measure" and "measure" in context.params:
        return f"--measure {shlex.quote(value)}"
    has_dedicated_option = context is not None and f"{_PREFIX}{choice.aspect}" in context.params
    if not has_dedicated_option or choice.aspect in ("sheet", "cell", "rows_of"):
        return f"--choose {shlex.quote(f'{choice.key}={value}')}"
    text = f"{choice.subject}={value}" if choice.subject else value
    return f"{_flag(choice.aspect)} {shlex.quote(text if choice.sheet is None else f'{text}@{choice.sheet}')}"


def proposal_of(question: InterpretationQuestion) -> str | None:
    """Return the answer that the reader proposes. It proposes none for a column that nothing explains."""
    from saanphaen.workflows.imports.readers.interpretation.account import UNEXPLAINED_COLUMN

    return None if question.reason == UNEXPLAINED_COLUMN else question.choice.value


def question_lines(question: InterpretationQuestion, kind: str) -> list[str]:
    """Return a question, and a line for each answer with the option that gives it."""
    from flask_babel import gettext as _

    from saanphaen.web.core.text.imports.doubts import MAX_DESCRIBED_ROWS, doubt_lines
    from saanphaen.web.core.text.imports.figures import describe_figures
    from saanphaen.web.core.text.imports.interpretation import question_text, value_label
    from saanphaen.workflows.imports.readers.pipeline.doubts import correction_of

    choice = question.choice
    sheet_prefix = f"{choice.sheet}: " if choice.sheet else ""
    lines = [f"? {sheet_prefix}{question_text(question, kind)}"]
    lines += [f"  - {line}" for line in doubt_lines(question.findings)]
    for value in filter(None, dict.fromkeys([choice.value, *choice.options])):
        label = value_label(choice.aspect, value, kind)
        if value == proposal_of(question) and choice.aspect != "doubt":
            label = _("%(value)s (proposed)", value=label)
        if outcome := question.differing_outcomes.get(value):
            label = f"{label}: {describe_figures(kind, outcome.count, outcome.baht)}"
        lines.append(f"    {answer_option(choice, value)}  {label}")
    if not choice.options or choice.aspect in ("area", "period", "context"):
        lines.append(f"    {answer_option(choice, _OPTIONS.get(choice.aspect, ['VALUE'])[0])}")
    if proposal_of(question) is None and kind in _KINDS_WITH_YEAR_COLUMNS:
        lines.append(f"    {answer_option(choice, 'YEAR')}  {_('The figures of one year, such as 2571')}")
    corrections = filter(None, map(correction_of, question.findings[:MAX_DESCRIBED_ROWS]))
    for correction in dict.fromkeys(corrections):
        label = value_label(correction.aspect, correction.value, kind) or _("Text of that cell")
        lines.append(f"    {answer_option(correction, correction.value or 'TEXT')}  {label}")
    return lines


def _flag(name: str) -> str:
    return f"--{name.replace('_', '-')}"


def _parse(name: str, _context: click.Context, _option: click.Parameter, texts: Sequence[str]) -> list[tuple[str, str]]:
    from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice, normalize

    try:
        return [normalize(key, value) for text in texts for key, value in _choices(name, text)]
    except InvalidChoice as error:
        raise click.BadParameter(error.message) from error


def _choices(name: str, text: str) -> Iterator[tuple[str, str]]:
    """Yield the keys and values of one option. Most have the form `[SUBJECT=]VALUE[@SHEET]`."""
    if name == "choose":
        key, has_value, value = text.rpartition("=")
        yield (key, value) if has_value else (text, "")
    elif name == "rows_of":
        owner, _equals, value = (text if text.endswith(("=skip", "=read")) else f"{text}=read").rpartition("=")
        yield f"rows_of:{owner}", value
    elif name == "sheet" and text.endswith(("=skip", "=read")):
        sheet, _equals, value = text.rpartition("=")
        yield f"sheet@{sheet}", value
    elif name == "sheet":
        yield from (("sheet", "skip"), (f"sheet@{text}", "read"))
    else:
        setting, at_sign, sheet = text.partition("@")
        subject, _equals, value = setting.rpartition("=")
        if name in ("cell", "column", "row") and not subject:
            raise click.BadParameter(f"Expected {_OPTIONS[name][0]}, but got '{text}'. [invalid_choice]")
        yield f"{name}{':' if subject else ''}{subject}{at_sign}{sheet}", value
