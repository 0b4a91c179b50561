"""The operator's choices for `saanphaen people import`: people named by flags, and questions asked at a terminal."""

from __future__ import annotations

import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace

import click

from saanphaen.web.organization.staffing.staff_import.labels import (
    describe_option,
    describe_question,
    describe_rejected_line,
)
from saanphaen.workflows.core.names.name_keys import name_key
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.staff_import.answers import choice_from_keys, line_keys
from saanphaen.workflows.organization.staff_import.office_matching import RENAME
from saanphaen.workflows.organization.staff_import.preview import LineState, StaffImportChoices, StaffImportProposal
from saanphaen.workflows.organization.staff_import.questions import (
    QuestionKind,
    grant_role_answer,
    secretary_only_answer,
)
from saanphaen.workflows.organization.staff_import.secretary import SECRETARY
from saanphaen.workflows.organization.structure.office_names import tidy


def at_terminal() -> bool:
    """Return whether standard input and output are a terminal, so that the command can prompt."""
    return sys.stdin.isatty() and sys.stdout.isatty()


@dataclass(frozen=True, slots=True)
class StaffImportFlags:
    """The people whom the flags name, each by name or email address, and whether the command may prompt."""

    planners: Sequence[str]
    skipped_people: Sequence[str]
    secretary: str | None
    answers: Sequence[str]
    """The values of `--answer`."""
    pairs: Sequence[str]
    """The values of `--same`."""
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
        given = choice_from_keys(dict(_split(text, "--answer") for text in self.answers), line_keys(lines)).answers
        answers = {**choice.answers, **given}
        for number in granted:
            answers |= grant_role_answer(number)
        choice = replace(choice, answers=answers, left_out=({*choice.left_out} - granted) | left_out)
        # Offices come first, because the people at an unknown office are not compared.
        for find_answers in (_office_pair_answers, _person_pair_answers) if self.pairs else ():
            answers |= find_answers([_split(text, "--same") for text in self.pairs], compare(choice))
        if given:
            _check_answers(given, compare(choice))
        if self.secretary is not None:
            answers |= _secretary_answers(self.secretary, choice, compare)
        while self.prompts:
            proposal = compare(choice)
            question = next(
                (vacancy for vacancy in proposal.vacancies if not vacancy.answer and len(vacancy.options) > 1), None
            )
            if question is None or proposal.open_pairs:
                break
            click.echo(describe_question(question, proposal))
            for number, option in enumerate(question.options, 1):
                click.echo(f"{number:4}. {describe_option(option, proposal, question.asked)}")
            last = len(question.options)
            answers[question.key] = question.options[click.prompt("#", type=click.IntRange(1, last), default=last) - 1]
        return choice


def _split(text: str, flag: str) -> tuple[str, str]:
    left, _equals, right = text.rpartition("=")
    if not (left and right):
        raise click.BadParameter(f"Expected two values with = between them, but got {text!r}.", param_hint=flag)
    return left, right


def _check_answers(given: Mapping[str, str], proposal: StaffImportProposal) -> None:
    """Refuse a value that its question does not offer. A question that is no longer asked needs no answer."""
    for question in proposal.questions:
        if question.key in given and given[question.key] not in question.options:
            raise click.BadParameter(
                f"Expected one of the answers that the command prints, but got {given[question.key]!r} for:"
                f" {describe_question(question, proposal)}",
                param_hint="--answer",
            )


def _office_pair_answers(pairs: Sequence[tuple[str, str]], proposal: StaffImportProposal) -> dict[str, str]:
    """Return the answers for the pairs whose first name is an unknown office in the list."""
    unknown = {
        tidy(name): question.key
        for question in proposal.questions
        if question.asked is QuestionKind.OFFICE
        for name in (question.words, *(proposal.lines[number].unit or "" for number in question.lines))
    }
    answers = {}
    for new, old in pairs:
        if tidy(new) in unknown:
            codes = [code for code in proposal.gone_offices if tidy(old) in {code, tidy(proposal.names[code])}]
            answers[unknown[tidy(new)]] = f"{RENAME}{_only_gone(codes, old)}"
    return answers


def _person_pair_answers(pairs: Sequence[tuple[str, str]], proposal: StaffImportProposal) -> dict[str, str]:
    """Return the answers for the pairs whose first name is not an office. A repeated import needs none."""
    offices = {tidy(name) for name in (*proposal.names.values(), *(line.unit or "" for line in proposal.lines))}
    offices.update(tidy(office.name) for office in proposal.renamed_offices)
    answers = {}
    for new, old in pairs:
        numbers = () if tidy(new) in offices else _rows_of_person(new, proposal.lines, "--same")
        for listed in proposal.unmatched_people:
            if not set(numbers).isdisjoint(listed.lines):
                people = [
                    person_id
                    for person_id, gone in proposal.gone_people.items()
                    if gone.person.key == name_key(old) or old.strip().casefold() == gone.person.email
                ]
                answers[f"person:{listed.lines[0]}"] = f"person:{_only_gone(people, old)}"
    return answers


def _only_gone(keys: Sequence[str], name: str) -> str:
    if len(keys) != 1:
        raise click.BadParameter(
            f"Expected one registered person or office that the list lacks, but {name!r} matches {len(keys)}."
            " Give the full name, the email address or the office's code.",
            param_hint="--same",
        )
    return keys[0]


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
