"""Applies the answers in an import's account, before the same request goes on to import the file.

An answer makes the importer read the file again. The import then goes on only if the new reading holds nothing that
the user has neither seen nor chosen. Otherwise the preview is shown again with all its entries.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING

from flask_babel import gettext as _

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.inputs import Action, ByKey
from saanphaen.web.imports import flow
from saanphaen.web.imports.importer import AccountOutcome, TableImporter
from saanphaen.web.imports.pages import build_sheet_preview
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.readers.interpretation.account import Fate
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, Choices
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
from saanphaen.workflows.imports.store import require_preview

if TYPE_CHECKING:
    from saanphaen.web.imports.account import AccountControl
    from saanphaen.web.imports.sheet import SheetPreview


class AccountEntries(Action):
    """The entries of the account's controls, whose names begin with `ANSWER_PREFIX` or `OTHER_ANSWER_PREFIX`."""

    entries = ByKey("account")


def answer_account(importer: TableImporter, import_id: int) -> None:
    """Store the answers that the preview's form carries, and set `importer.answered` for `flow.apply`."""
    action = flow.PreviewAction()
    entries = {AccountEntries.entries.prefix + rest: text for rest, text in AccountEntries().entries.items()}
    with reading() as read:
        stored = importer.find(read, import_id)
        is_current = stored.is_preview and stored.revision == action.revision  # `flow.apply` refuses any other form.
        sheet = build_sheet_preview(read, importer, stored) if is_current and action.has_account else None
    if sheet is not None:
        with suppress(PreviewOutdated):
            importer.answered = _answer(importer, import_id, sheet, entries)


def _answer(importer: TableImporter, import_id: int, sheet: SheetPreview, entries: Mapping[str, str]) -> AccountOutcome:
    from saanphaen.web.imports.sheet_form import merge_choices

    account = sheet.account
    if account is None:
        return AccountOutcome()
    meanings, errors = _read_controls(sheet, account.layout_controls, entries)
    verdicts, check_errors = _read_controls(sheet, account.checks, entries)
    if not (meanings or verdicts or errors or check_errors or account.is_open):
        return AccountOutcome()
    revision = flow.PreviewAction().revision
    with reading() as read:
        stored = importer.find(read, import_id)
        require_preview(stored, revision)
        seen, seen_revision = importer.outlook(read, stored), stored.revision
    flow.save_draft(importer, import_id, revision)
    if errors or check_errors:
        return AccountOutcome(is_held=True, entries=entries, errors=errors | check_errors)
    if not (meanings or verdicts):
        return AccountOutcome(is_held=True, errors=_unanswered(sheet.interpretation, sheet.interpretation))
    kinds = importer.kinds_by_meaning
    kind = next((kinds[value] for value in meanings.values() if value in kinds), sheet.kind)
    try:
        with reading() as read:
            stored = importer.find(read, import_id)
            require_preview(stored, revision)
            choices = merge_choices(sheet, meanings)
            parsed = flow.read_again(read, importer, stored, choices, kind=kind) if meanings else None
            if parsed:  # A verdict on a figure holds only while the question is the one that the user saw.
                verdicts = _still_asked(verdicts, sheet.interpretation, parsed.interpretation)
            if verdicts or parsed is None:
                choices = merge_choices(sheet, meanings | verdicts)
                parsed = flow.read_again(read, importer, stored, choices, kind=kind)
    except flow.ReadingRefused as refused:
        return AccountOutcome(is_held=True, entries=entries, errors={next(iter(meanings | verdicts)): refused.args[0]})

    def save(uow: UnitOfWork) -> None:
        flow.save_reading(uow, importer, import_id, parsed, seen_revision)

    transact(save)
    with reading() as read:
        outlook = importer.outlook(read, importer.find(read, import_id)) if parsed.content else None
    is_foreseen = (
        outlook is not None
        and set(outlook.effects) <= set(seen.effects)
        and set(outlook.warnings) <= set(() if account.is_unit_open else seen.warnings)
        and not parsed.interpretation.questions
        and _reads_as_chosen(sheet.interpretation, parsed.interpretation, meanings)
    )
    return AccountOutcome(
        revision=seen_revision + 1,
        fingerprints={seen.fingerprint: outlook.fingerprint} if outlook else {},
        is_held=not is_foreseen,
        errors=_unanswered(sheet.interpretation, parsed.interpretation, answered=meanings | verdicts),
    )


def _read_controls(
    sheet: SheetPreview, controls: Iterable[AccountControl], entries: Mapping[str, str]
) -> tuple[dict[str, str], dict[str, str]]:
    """Return the choices that answer a question or depart from the reading, and the errors, both by key."""
    from saanphaen.web.imports.sheet_form import InvalidEntry, read_entry

    choices: dict[str, str] = {}
    errors = {}
    for control in controls:
        text = entries.get(control.other_name, "").strip() or entries.get(control.name, "")
        if text and (control.question or text != control.field.choice.value):
            try:
                choices |= dict.fromkeys(control.keys, read_entry(sheet, control.field, text))
            except InvalidEntry as error:
                errors[control.keys[0]] = f"{control.field.label}: {error}"
    return choices, errors


def _repeated_keys(seen: Interpretation, current: Interpretation) -> list[str]:
    """Return the keys of the questions that both readings ask in the same words."""
    asked = {question.choice.key: (question.reason, question.facts) for question in seen.questions}
    return [
        question.choice.key
        for question in current.questions
        if asked.get(question.choice.key) == (question.reason, question.facts)
    ]


def _still_asked(verdicts: Choices, seen: Interpretation, current: Interpretation) -> dict[str, str]:
    return {key: verdicts[key] for key in _repeated_keys(seen, current) if key in verdicts}


def _unanswered(seen: Interpretation, current: Interpretation, *, answered: Iterable[str] = ()) -> dict[str, str]:
    from saanphaen.web.core.text.imports.interpretation import choice_label

    if flow.PreviewAction().only_updates:
        return {}
    keys = set(_repeated_keys(seen, current)).difference(answered)
    choices = (question.choice for question in current.questions if question.choice.key in keys)
    return {choice.key: f"{choice_label(choice)}: {_('Choose or enter an answer.')}" for choice in choices}


def _reads_as_chosen(seen: Interpretation, current: Interpretation, meanings: Choices) -> bool:
    """Return whether the imported columns and their units are those that the form showed or set."""
    expected = {column.choice.key: column.choice.value for column in seen.account if column.fate is Fate.IMPORTED}
    imported = {column.choice.key: column.choice.value for column in current.account if column.fate is Fate.IMPORTED}
    untouched = (expected.keys() | imported.keys()) - meanings.keys()
    units = {meanings.get(choice.key, choice.value) for choice in seen.choices if choice.aspect is Aspect.MONEY_UNIT}
    return all(expected.get(key) == imported.get(key) for key in untouched) and all(
        choice.value in units for choice in current.choices if choice.aspect is Aspect.MONEY_UNIT
    )
