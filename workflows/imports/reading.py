"""Reads a table for an import, and masks personal data in the cells that are stored.

A choice is a decision on how to read the file, such as the meaning of a column. The user's choices take precedence over
those remembered from the office's earlier files. A remembered choice is either applied at once, or only offered for the
user to confirm.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache, partial
from types import MappingProxyType
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.imports.confirmed_layouts import confirm_layout
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, Choices
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion
from saanphaen.workflows.imports.readers.masking import mask_cells
from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.remembered_choices import (
    RecalledChoices,
    is_name_or_year,
    recall_choices,
    remember_choices,
)
from saanphaen.workflows.imports.store import (
    ParsedFile,
    choices_of,
    interpretation_of,
    recalled_choices_of,
    stored_cells_of,
)

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

REMEMBERED: Final = "remembered"
"""The reason of a question that offers an earlier choice."""
_CORRECTED_BEFORE: Final = "corrected_before"
_OTHER_MAGNITUDE: Final = "other_magnitude"


class TableReader(ABC):
    """Connects the reader of one kind of list to the import flow. Pages and commands share it."""

    kinds: Sequence[str]
    """The kinds of table to try, in order, such as `projects` and `indicators`."""
    options: Mapping[str, object] = MappingProxyType({})
    """The settings that are stored with the import, from which the reader is built again."""

    @abstractmethod
    def read(self, opened: OpenedFile, kind: str, choices: Choices, /) -> ParsedFile:
        """Return the rows, their interpretation and the masked cells, or raise `FileUnreadable`."""

    def with_session(self, _session: Session, /) -> TableReader:
        """Return the reader to use. One that compares a file with stored data keeps the session."""
        return self

    def mask(self, opened: OpenedFile, _choices: Choices, /) -> OpenedFile:
        """Return the cells as they may be stored."""
        return mask_cells(opened)

    def refusal(self, _opened: OpenedFile, errors: Sequence[FileUnreadable], /) -> FileUnreadable:
        """Return the error for a file that has none of the kinds of table."""
        return errors[0]


def read_table(
    session: Session, reader: TableReader, opened: OpenedFile, choices: Choices, *, office: str = ""
) -> ParsedFile:
    """Read a file, starting from the remembered choices of an office if one is given.

    A file without a recognised table gives a result with a `refusal`, so that a user can correct it.
    """
    reader = reader.with_session(session)
    attempts: list[ParsedFile] = []
    for kind in reader.kinds:
        attempt = _reusing_last(partial(_attempt, reader, opened, kind))
        recalled = (
            recall_choices(session, office, kind, opened, partial(_interpret, attempt)) if office else RecalledChoices()
        )
        remembered = {
            key: value for key, value in recalled.applied.items() if not _is_covered_by_user_choice(key, choices)
        }
        try:
            parsed = replace(attempt({**remembered, **choices}), recalled=recalled)
        except InvalidChoice:
            if kind == reader.kinds[-1] and not attempts:
                raise
            continue  # The choices name a column of another kind of table.
        if parsed.refusal is None:
            return with_offer_questions(parsed)
        if parsed.interpretation.owners:  # The table is recognised, but none of its rows are taken.
            return replace(parsed, source=reader.mask(opened, parsed.choices))
        attempts.append(parsed)
    first = next((failed_attempt for failed_attempt in attempts if failed_attempt.recalled.offered), attempts[0])
    errors = [failed_attempt.refusal for failed_attempt in attempts if failed_attempt.refusal]
    return replace(first, source=reader.mask(opened, first.choices), refusal=reader.refusal(opened, errors))


def with_offer_questions(parsed: ParsedFile) -> ParsedFile:
    """Ask for each name and year that the office corrected in an earlier file, and whether to reuse a unit of measure.

    These need an answer because they decide which series and years receive the values. Ask too for a confirmed unit of
    money that does not fit the amounts.
    """
    interpretation = parsed.interpretation
    offered = parsed.recalled.offered
    questions = [
        question
        for question in interpretation.questions
        if question.reason not in (REMEMBERED, _CORRECTED_BEFORE, _OTHER_MAGNITUDE)
    ]
    asked_keys = {question.choice.key for question in questions}
    for choice in interpretation.choices:
        is_doubted = choice.key in parsed.recalled.doubted_units and choice.origin is ChoiceOrigin.ASSUMED
        if is_doubted and choice.key not in asked_keys:
            questions.append(InterpretationQuestion(choice=choice, reason=_OTHER_MAGNITUDE))
        earlier = offered.get(choice.key, choice.value)
        if choice.origin is ChoiceOrigin.USER or earlier == choice.value:
            continue
        if is_name_or_year(choice.key, earlier) and choice.key not in asked_keys:
            questions.append(InterpretationQuestion(choice=choice, reason=_CORRECTED_BEFORE))
        elif choice.aspect is Aspect.UNIT:
            offered_choice = replace(choice, options=(earlier, choice.value))
            questions.append(InterpretationQuestion(choice=offered_choice, reason=REMEMBERED, facts={"text": earlier}))
    return replace(parsed, interpretation=replace(interpretation, questions=questions))


def prepare_remembering(stored: StoredImport, *, confirms_layout: bool) -> Callable[[UnitOfWork, str], None]:
    """Return a function that remembers a preview's choices for an office, after the import has deleted its cells.

    `confirms_layout` says that a person was shown the whole account of the file's numbers.
    """
    has_news = confirms_layout or choices_of(stored) or recalled_choices_of(stored).applied
    source = stored_cells_of(stored) if has_news else None
    if source is None:
        return lambda _uow, _office: None
    import_id, kind, interpretation = stored.id, stored.table_kind, interpretation_of(stored)

    def remember(uow: UnitOfWork, office: str) -> None:
        remember_choices(uow.session, office, kind, source, interpretation, now=uow.now, import_id=import_id)
        if confirms_layout:
            confirm_layout(uow.session, office, kind, source, interpretation, now=uow.now, import_id=import_id)

    return remember


def _is_covered_by_user_choice(key: str, choices: Choices) -> bool:
    """Return whether the user's choice for all sheets or subjects covers a remembered key.

    The more specific remembered key would otherwise override that choice.
    """
    general = key.partition("@")[0]
    return general in choices or general.partition(":")[0] in choices


def _reusing_last(attempt: Callable[[Choices], ParsedFile]) -> Callable[[Choices], ParsedFile]:
    """Return a function that does not read the file again for the choices that it was last given."""
    cached = lru_cache(maxsize=1)(lambda pairs: attempt(dict(pairs)))
    return lambda choices: cached(tuple(choices.items()))


def _attempt(reader: TableReader, opened: OpenedFile, kind: str, choices: Choices) -> ParsedFile:
    try:
        parsed = reader.read(opened, kind, choices)
    except FileUnreadable as error:
        if error.reason is not UnreadableReason.NO_TABLE and error.interpretation is None:
            raise
        parsed = ParsedFile("", error.interpretation or Interpretation(), refusal=error)
    return replace(parsed, table_kind=kind, choices=choices, options=reader.options)


def _interpret(attempt: Callable[[Choices], ParsedFile], choices: Choices) -> Interpretation:
    return attempt(choices).interpretation
