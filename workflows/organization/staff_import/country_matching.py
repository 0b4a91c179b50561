"""Matches a staff list of the whole country, by passing each line to its national body, province or cluster.

A line whose unit the list does not show becomes a question. Its answer is `at:<position>` for a national or regional
body, or `in:<code>` for a province or cluster.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.imports.readers.budget_names import units_named_exactly
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.staff_import.national_bodies import (
    find_national_body,
    may_be_national,
    names_national_body,
    national_positions,
    province_in,
)
from saanphaen.workflows.organization.staff_import.office_matching import PositionMatches, match_positions
from saanphaen.workflows.organization.staff_import.questions import SKIP_LINES, QuestionKind, StaffImportQuestion
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import RegisterSnapshot
from saanphaen.workflows.organization.staff_import.role_matching import is_acting, office_in_job_title
from saanphaen.workflows.organization.structure.office_names import cluster_named, province_named, tidy


def match_country(
    lines: Sequence[StaffLine], register: RegisterSnapshot, answers: Mapping[str, str]
) -> PositionMatches:
    """Match each line to a position anywhere in the country."""
    matches = PositionMatches()
    by_unit: dict[str, list[int]] = defaultdict(list)
    unplaced: dict[str, list[int]] = defaultdict(list)
    for number, line in enumerate(lines):
        title = line.position or ""
        body = find_national_body(line.unit or "", title)
        if is_acting(title):
            matches.rejected_lines[number] = LineIssue(StaffImportReason.ACTING, "position", title)
        elif body and body.position:
            matches.position_by_line[number] = body.position
        elif not body and (unit := _unit_of(line)):
            by_unit[unit].append(number)
        elif name := tidy(line.unit or title):
            # An answer about one body's job title must not apply to the other people at the office.
            has_own_question = line.unit and names_national_body(title)
            unplaced[f"{name} ({tidy(title)})" if has_own_question else name].append(number)
        else:
            matches.rejected_lines[number] = LineIssue(StaffImportReason.NO_OFFICE, "unit")
    for name, numbers in unplaced.items():
        _apply_answer(_ask_for_unit(name, numbers, lines, answers), matches, by_unit)
    for unit, numbers in by_unit.items():
        part = match_positions(lines, register.narrowed_to(unit), answers, only=sorted(numbers))
        matches.position_by_line |= part.position_by_line
        matches.rejected_lines |= part.rejected_lines
        matches.new_offices |= part.new_offices
        matches.renamed_offices |= part.renamed_offices
        matches.gone_offices += part.gone_offices
        matches.is_planner_by_line |= part.is_planner_by_line
        matches.questions += part.questions
    matches.questions = _merged(matches.questions)
    return matches


def _unit_of(line: StaffLine) -> str:
    """Return the province or cluster that a line's office, job title, column, heading or sheet names, in this order.

    A department in Bangkok has no province, unless the job title implies one of its offices there.
    """
    office, title = line.unit or "", line.position or ""
    area = _named_in(office) or _named_in(title) or _stated_area(line)
    is_central = may_be_national(office) and not (area in provinces() and office_in_job_title(title, area))
    return "" if is_central else area


def _named_in(text: str) -> str:
    return cluster_named(text) or province_named([text]) or _only(units_named_exactly(text))


def _stated_area(line: StaffLine) -> str:
    return _only(units_named_exactly(line.area)) or _only(units_named_exactly(line.at.sheet or ""))


def _only(codes: frozenset[str]) -> str:
    known = [code for code in codes if code in provinces() or code in clusters()]
    return known[0] if len(known) == 1 else ""


def _ask_for_unit(
    name: str, numbers: Sequence[int], lines: Sequence[StaffLine], answers: Mapping[str, str]
) -> StaffImportQuestion:
    """Ask where an office belongs. For what may be a national body, only a province that the list gives is offered."""
    bodies = [f"at:{position}" for position in national_positions()]
    if any(find_national_body(lines[number].unit or "", lines[number].position or "") for number in numbers):
        options = bodies
    elif may_be_national(name):
        stated = {_named_in(name) or province_in(name) or _stated_area(lines[number]) for number in numbers}
        options = [*bodies, *(f"in:{area}" for area in stated if area and len(stated) == 1)]
    else:
        areas = sorted(provinces().values(), key=lambda province: (province.name_th not in name, province.name_th))
        options = [*(f"in:{code}" for code in (*(area.code for area in areas), *clusters())), *bodies]
    options = [*options, SKIP_LINES]
    key = f"office:where/{name}"
    answer = answers[key] if answers.get(key) in options else ""
    return StaffImportQuestion(key, QuestionKind.UNIT, name, numbers, options, answer)


def _apply_answer(question: StaffImportQuestion, matches: PositionMatches, by_unit: dict[str, list[int]]) -> None:
    """Give the lines of a question their national position, pass them to their unit, or reject them."""
    matches.questions.append(question)
    kind, _colon, code = question.answer.partition(":")
    if kind == "at":
        matches.position_by_line.update(dict.fromkeys(question.lines, code))
    elif kind == "in":
        by_unit[code] += question.lines
    else:
        reason = StaffImportReason.LEFT_OUT if question.answer else StaffImportReason.OPEN
        matches.rejected_lines.update(dict.fromkeys(question.lines, LineIssue(reason, "unit", question.words)))


def _merged(questions: Iterable[StaffImportQuestion]) -> list[StaffImportQuestion]:
    """Ask once about a job title that several provincial offices have."""
    by_key: dict[str, StaffImportQuestion] = {}
    for question in questions:
        first = by_key.get(question.key)
        by_key[question.key] = replace(first, lines=sorted([*first.lines, *question.lines])) if first else question
    return list(by_key.values())
