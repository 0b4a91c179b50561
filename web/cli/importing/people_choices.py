"""The operator's choices for `saanphaen people import`: people named by flags, and questions asked at a terminal."""

from __future__ import annotations

import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

import click

from saanphaen.web.organization.staffing.staff_import.labels import (
    describe_option,
    describe_question,
    describe_rejected_line,
)
from saanphaen.workflows.organization.staff_import.names import name_key
from saanphaen.workflows.organization.staff_import.preview import LineState, StaffImportChoices, StaffImportProposal
from saanphaen.workflows.organization.staff_import.questions import grant_role_answer, secretary_only_answer
from saanphaen.workflows.organization.staff_import.reader import StaffLine
from saanphaen.workflows.organization.staff_import.secretary import SECRETARY


def at_terminal() -> bool:
    """Return whether standard input and output are a terminal, so that the command can prompt."""
    return sys.stdin.isatty() and sys.stdout.isatty()


@dataclass(frozen=True, slots=True)
class StaffImportFlags:
    """The people whom the flags name, each by name or email address, and whether the command may prompt."""

    planners: Sequence[str]
    skipped_people: Sequence[str]
    secretary: str | None
    prompts: bool

    def choose(
        self,
        choice: StaffImportChoices,
        lines: Sequence[StaffLine],
        compare: Callable[[StaffImportChoices], StaffImportProposal],
    ) -> StaffImportChoices:
        """Return the earlier `choice` with the flags and the answers to prompts added."""
        granted = {number for name in self.planners for number in _rows_of_person(name, lines, "--planner")}
        left_out = {number for name in self.skipped_people for number in _rows_of_person(name, lines, "--leave-out")}
        answers = dict(choice.answers)
        for number in granted:
            answers |= grant_role_answer(number)
        choice = replace(choice, answers=answers, left_out=({*choice.left_out} - granted) | left_out)
        if self.secretary is not None:
            answers |= _secretary_answers(self.secretary, choice, compare)
        while self.prompts:
            proposal = compare(choice)
            question = next(
                (vacancy for vacancy in proposal.vacancies if not vacancy.answer and len(vacancy.options) > 1), None
            )
            if question is None:
                break
            click.echo(describe_question(question, proposal))
            for number, option in enumerate(question.options, 1):
                click.echo(f"{number:4}. {describe_option(option, proposal, question.asked)}")
            last = len(question.options)
            answers[question.key] = question.options[click.prompt("#", type=click.IntRange(1, last), default=last) - 1]
        return choice


def _matching_rows(name: str, lines: Sequence[StaffLine]) -> list[int]:
    key = name_key(name)
    email = name.strip().casefold()
    return [number for number, line in enumerate(lines) if line.email == email or name_key(line.name) == key]


def _rows_of_person(name: str, lines: Sequence[StaffLine], flag: str) -> list[int]:
    """Return the row indexes of the person whom a flag names, or fail unless exactly one person matches."""
    numbers = _matching_rows(name, lines)
    count = len({(name_key(lines[number].name), lines[number].email or lines[number].unit) for number in numbers})
    if count != 1:
        raise click.BadParameter(
            f"Expected one person of the list, but {name!r} matches {count}. Give the full name or the email address.",
            param_hint=flag,
        )
    return numbers


def _secretary_answers(
    name: str, choice: StaffImportChoices, compare: Callable[[StaffImportChoices], StaffImportProposal]
) -> dict[str, str]:
    """Return the answers that appoint the named person as secretary, even if the list gives them no other role."""
    proposal = compare(choice)
    numbers = {*_matching_rows(name, proposal.lines)}
    # A term is a proposed appointment, and `who` is its person. An option names a known person or a row of the list.
    terms = [term for term in proposal.terms if not numbers.isdisjoint(term.who.lines)]
    people = {person for person, known_name in proposal.known.items() if name_key(known_name) == name_key(name)}
    people |= {term.who.person.id for term in terms if term.who.person}
    matching_options = {f"person:{person}" for person in people} | {
        f"line:{number}" for term in terms for number in term.lines
    }
    if proposal.secretary is None:
        click.echo("The committee already has a secretary, so --secretary changes nothing.", err=True)
        for number in () if terms else numbers:  # A repeated import recognises the secretary's own row.
            answers = secretary_only_answer(number)
            if compare(replace(choice, answers={**choice.answers, **answers})).states[number] is LineState.KNOWN:
                return answers
        return {SECRETARY: ""}
    options = [option for option in proposal.secretary.options if option in matching_options]
    if numbers and not terms and not options:
        number = _rows_of_person(name, proposal.lines, "--secretary")[0]
        answers = secretary_only_answer(number)
        proposal = compare(replace(choice, answers={**choice.answers, **answers}))
        if number in proposal.whys:
            raise click.BadParameter(
                f"Expected a row that can be imported, but that of {name!r} cannot:"
                f" {describe_rejected_line(number, proposal)}",
                param_hint="--secretary",
            )
        return answers
    if len(options) != 1:
        raise click.BadParameter(
            f"Expected one person of the list or the provincial office other than the chair, but {name!r} matches"
            f" {len(options)}. Give the full name or the email address.",
            param_hint="--secretary",
        )
    return {SECRETARY: options[0]}
