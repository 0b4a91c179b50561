"""The questions of `saanphaen content import` about a file's second version, and the options that answer them.

`--same KEY=ID` pairs a row or a heading with an object of the plan, and `--same KEY=new` adds it.
`--keep KEY=plan|file|both` decides about a paragraph that has changed in both the plan and the document, and
`--keep KEY=file` lets a row overwrite the plan's changes.
"""

from __future__ import annotations

import shlex
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Final

import click
from flask_babel import gettext as _

from saanphaen.web.cli.importing.choice_options import answer_option
from saanphaen.web.core.text.imports.doubts import doubt_lines
from saanphaen.web.core.text.imports.interpretation import question_text, value_label
from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
from saanphaen.web.plans.projects.importing.preview import ListReview
from saanphaen.web.plans.projects.importing.word_questions import text_questions
from saanphaen.workflows.imports.pairing import DIFFERENT
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.formats.docx.passages import Text
from saanphaen.workflows.plans.content.imports.chapter_pairs import KEEP_NAME
from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices, TextProposal
from saanphaen.workflows.plans.content.imports.lines import ImportOutcomeState, ParsedList
from saanphaen.workflows.plans.content.imports.paragraphs import Keep
from saanphaen.workflows.plans.content.imports.preview import ListImportProposal

_NEW: Final = "new"
_ALL: Final = "all"


@dataclass(frozen=True, slots=True)
class PairQuestion:
    """An open question, with the two records' values and the meaning of each option that answers it."""

    question: str
    values: Sequence[tuple[str, str, str]]  # a title, the plan's value and the file's value
    options: Mapping[str, str]


def with_same_projects(listed: ParsedList, same: Mapping[str, str]) -> ParsedList:
    """Return a list with the answers of `--same`."""
    keys = _row_keys([line.at for line in listed.lines])
    answers = _answers(same, keys)
    return replace(
        listed, lines=[replace(line, same_as=answers.get(key)) for key, line in zip(keys, listed.lines, strict=True)]
    )


def require_same_projects(proposal: ListImportProposal, same: Mapping[str, str]) -> None:
    """Refuse an answer that could not be followed, because the row would be imported in another way than asked."""
    for key, line in zip(_row_keys([line.at for line in proposal.lines]), proposal.lines, strict=True):
        if same.get(key, _NEW) not in {_NEW, line.uid}:
            raise _invalid_pair(key, same[key])


def project_questions(proposal: ListImportProposal) -> Iterator[PairQuestion]:
    """Yield the questions about figures, and one for each row that may be a known object."""
    for question in proposal.open_figure_questions:
        choice = question.choice
        yield PairQuestion(
            "\n  - ".join([question_text(question, ""), *doubt_lines(question.findings)]),
            (),
            {answer_option(choice, value): value_label(choice.aspect, value, "") for value in choice.options},
        )
    if not proposal.open_pairs():
        return
    review = ListReview(proposal)
    for key, line in zip(_row_keys([line.at for line in proposal.lines]), proposal.lines, strict=True):
        if line.pair and line.pair.is_open:
            wording, same, different = review.pair_wording(line)
            options = {_option("same", key, line.pair.gone): same, _option("same", key, _NEW): different}
            yield PairQuestion(wording, review.side_by_side(line), options)


def rows_to_overwrite(listed: ParsedList, keep: Mapping[str, str]) -> set[RowLocation]:
    """Return the rows that `--keep N=file` allows to overwrite the plan's values."""
    locations = [line.at for line in listed.lines]
    rows = dict(zip(_row_keys(locations), locations, strict=True))
    for key, answer in keep.items():
        if key not in rows or answer not in (Keep.PLAN, Keep.FILE):
            raise click.BadParameter(
                f"Expected a row of the list with plan or file, but got {f'{key}={answer}'!r}. [invalid_choice]",
                param_hint="--keep",
            )
    return {rows[key] for key, answer in keep.items() if answer == Keep.FILE}


def overwrite_offers(proposal: ListImportProposal, keep: Collection[str]) -> Iterator[PairQuestion]:
    """Yield the option for each row whose values give way to the plan's. The import does not wait for these."""
    review = ListReview(proposal)
    for key, line in zip(_row_keys([line.at for line in proposal.lines]), proposal.lines, strict=True):
        if key not in keep and (review.is_edited(line) or line.state is ImportOutcomeState.CONFLICT):
            yield PairQuestion(
                _("%(row)s: what was changed in the plan stays.", row=describe_row_location(line.at)),
                (),
                {_option("keep", key, Keep.FILE): _("Overwrite their change")},
            )


def text_choices(text: Text, same: Mapping[str, str], keep: Mapping[str, str]) -> TextImportChoices:
    """Return the choices of a document with the answers of `--same` and `--keep`."""
    if invalid := sorted(set(keep.values()) - set(Keep)):
        raise click.BadParameter(
            f"Expected plan, file or both, but got {invalid[0]!r}. [invalid_choice]", param_hint="--keep"
        )
    keys = [str(position) for position, passage in enumerate(text.passages, 1) if passage.level or passage.mark]
    answers = _answers(same, keys)
    return TextImportChoices(
        same={int(key): answers[key] for key in keys if key in answers},
        keep={key: Keep(answer) for key, answer in keep.items()},
    )


def require_same_chapters(proposal: TextProposal) -> None:
    """Refuse an answer that could not be followed, because the text would go to another chapter than asked."""
    uids = {chapter.at: chapter.item.uid for chapter in proposal.chapters if chapter.item}
    for position, answer in proposal.choices.same.items():
        if answer != DIFFERENT and answer.removesuffix(KEEP_NAME) != uids.get(position):
            raise _invalid_pair(str(position), answer)


def chapter_questions(proposal: TextProposal) -> Iterator[PairQuestion]:
    """Yield a question for each heading that may be a chapter of the plan, and for each conflicting paragraph."""
    for asked in text_questions(proposal):
        if asked.chosen is None:
            options = {_option(asked.option, asked.key, value or _NEW): label for value, label in asked.answers.items()}
            yield PairQuestion(asked.question, asked.values, options)


def pair_questions_as_json(questions: Sequence[PairQuestion]) -> list[Mapping[str, object]]:
    """Return questions for the command's JSON."""
    return [
        asdict(question)
        | {"values": [{"field": title, "plan": old, "file": new} for title, old, new in question.values if old or new]}
        for question in questions
    ]


def print_questions(questions: Sequence[PairQuestion]) -> None:
    """Print each question with the values that it compares and its options, to standard error."""
    for question in questions:
        click.echo(question.question, err=True)
        for title, old, new in question.values:
            if old or new:
                click.echo(
                    f"    {title}: {old}" if old == new else f"    {title}: {old or '–'} → {new or '–'}", err=True
                )
        for option, meaning in question.options.items():
            click.echo(f"  {option}  {meaning}", err=True)


def _row_keys(locations: Sequence[RowLocation]) -> list[str]:
    """Return a key for each row: 12, or Sheet!12 in a list of several sheets, or 12#2 for a row's second record."""
    names_sheets = len({location.sheet for location in locations}) > 1
    seen = Counter[RowLocation]()
    keys = []
    for location in locations:
        seen[location] += 1
        key = f"{location.sheet}!{location.row}" if names_sheets else str(location.row)
        keys.append(key if seen[location] == 1 else f"{key}#{seen[location]}")
    return keys


def _answers(same: Mapping[str, str], keys: Collection[str]) -> dict[str, str]:
    """Return the answers in the form that the pairing takes. `all=new` answers for every key that is not named."""
    known = set(keys)
    for key, value in same.items():
        if key not in known and (key, value) != (_ALL, _NEW):
            raise _invalid_pair(key, value)
    answers = dict.fromkeys(keys if _ALL in same else (), _NEW) | dict(same)
    return {key: DIFFERENT if value == _NEW else value for key, value in answers.items()}


def _invalid_pair(key: str, value: str) -> click.BadParameter:
    return click.BadParameter(
        "Expected a row or heading that is new in the file, and the ID of an item that the file lacks, "
        f"but got {f'{key}={value}'!r}. Use --dry-run without this option to see the questions. [invalid_choice]",
        param_hint="--same",
    )


def _option(name: str, key: str, value: str) -> str:
    return f"--{name} {shlex.quote(f'{key}={value}')}"
