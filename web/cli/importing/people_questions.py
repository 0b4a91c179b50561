"""Prints the questions about the second version of a staff list, each answer with the option that gives it."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.organization.staffing.staff_import.labels import describe_option, describe_question
from saanphaen.web.organization.staffing.staff_import.pairs import side_by_side
from saanphaen.web.organization.staffing.staff_import.preview import describe_question_scope
from saanphaen.workflows.organization.staff_import.answers import answer_by_keys, line_keys
from saanphaen.workflows.organization.staff_import.preview import StaffImportProposal
from saanphaen.workflows.organization.staff_import.questions import DIFFERENCES, QuestionKind, StaffImportQuestion

_ABOUT_REGISTERED_PEOPLE: Final = frozenset({QuestionKind.HOLDER, QuestionKind.RETURN})


def question_lines(proposal: StaffImportProposal) -> Iterator[str]:
    """Yield each question, the two versions of a pair, and a line for each answer."""
    for question, options in _questions_with_options(proposal):
        yield f"? {describe_question(question, proposal)} ({describe_question_scope(question, proposal)})"
        for label, registered, listed in side_by_side(question, proposal):
            if registered or listed:
                yield f"  {label}: {registered or '–'} → {listed or '–'}"
        for answer, option in options.items():
            label = describe_option(answer, proposal, question.asked)
            yield f"    {option}  {_('%(value)s (proposed)', value=label) if answer == question.answer else label}"


def questions_as_json(proposal: StaffImportProposal) -> Sequence[Mapping[str, object]]:
    """Return the same questions for programs."""
    return [
        {
            "kind": str(question.asked),
            "text": describe_question(question, proposal),
            "rows": [proposal.lines[number].at.row for number in question.lines],
            "options": list(options.values()),
            "applied": options.get(question.answer),
        }
        for question, options in _questions_with_options(proposal)
    ]


def _questions_with_options(proposal: StaffImportProposal) -> Iterator[tuple[StaffImportQuestion, Mapping[str, str]]]:
    """Yield the open questions about registered people and offices, and the values in which the list differs."""
    keys = {str(number): key for number, key in enumerate(line_keys(proposal.lines))}
    for question in proposal.questions:
        is_open = not question.answer and (question.paired_with or question.asked in _ABOUT_REGISTERED_PEOPLE)
        if is_open or question.asked in DIFFERENCES:
            settings = {answer: "=".join(answer_by_keys(question.key, answer, keys)) for answer in question.options}
            yield question, {answer: f"--answer {shlex.quote(setting)}" for answer, setting in settings.items()}
