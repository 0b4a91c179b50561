"""Matches each line of a staff list to an office and a role, and proposes offices that do not exist yet.

Lines are identified by their zero-based number. An unclear match becomes a question for the user. The answers are
strings: `new:<kind>` creates an office, `same:<name>` picks an existing one, `rename:<code>` also gives it the list's
name, and `role:<code>` picks a role.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from saanphaen.workflows.core.names.name_keys import name_key
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind, group, split_group
from saanphaen.workflows.organization.staff_import.national_bodies import find_national_body, may_be_national
from saanphaen.workflows.organization.staff_import.pairs.offices import open_offices, suggest_offices
from saanphaen.workflows.organization.staff_import.questions import (
    SKIP_LINES,
    QuestionKind,
    StaffImportQuestion,
    grant_role_answer,
    secretary_only_answer,
)
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownOffice, RegisterSnapshot
from saanphaen.workflows.organization.staff_import.role_matching import (
    is_acting,
    office_of,
    role_for_job_title,
    role_in_cluster,
    role_of_kind,
    roles_at,
)
from saanphaen.workflows.organization.staff_import.spellings import ask_spelling, keeps_register
from saanphaen.workflows.organization.staff_import.term_dates import JOB_SEPARATOR
from saanphaen.workflows.organization.structure.office_names import ParsedOffice, office_name_key, read_office, tidy

NEW_OFFICE_PREFIX: Final = "+"
"""The prefix of the placeholder code of an office that does not exist yet."""
RENAME: Final = "rename:"
"""The prefix of the answer that gives a registered office the name in the list. Its code follows."""
SEPARATE_OFFICE: Final = "own"
"""The answer that puts provincial office staff without planning duties into a separate office."""


@dataclass(frozen=True, slots=True)
class NewOffice:
    """An office that the list names and the register does not."""

    mark: str
    kind: UnitKind
    name: str
    province: str
    takes_part: bool = True
    """Whether plans ask the office for data and invite it to consultations."""


@dataclass(frozen=True, slots=True)
class RenamedOffice:
    """A registered office that gets the name on these lines."""

    code: str
    name: str
    lines: Sequence[int]


@dataclass(slots=True)
class _UnknownOffice:
    """An office in the list that matches no registered one, or that cannot be told from its namesakes."""

    parsed: ParsedOffice
    lines: list[int]
    is_ambiguous: bool


@dataclass(slots=True)
class PositionMatches:
    """The positions matched to the lines, with the rejected lines, the questions and the new offices."""

    position_by_line: dict[int, str] = field(default_factory=dict)
    """The position of each line, such as `agency@TH-55-A1`, or `agency@+สำนักงานเกษตร` at a new office."""
    rejected_lines: dict[int, LineIssue] = field(default_factory=dict)
    questions: list[StaffImportQuestion] = field(default_factory=list)
    new_offices: dict[str, NewOffice] = field(default_factory=dict)
    renamed_offices: dict[str, RenamedOffice] = field(default_factory=dict)
    gone_offices: list[str] = field(default_factory=list)
    """The codes of the offices that the list does not name, and with which an unknown one can be paired."""
    is_planner_by_line: dict[int, bool] = field(default_factory=dict)
    """Whether a line has planning duties, where the answer about its role says so."""


def match_positions(
    lines: Sequence[StaffLine], register: RegisterSnapshot, answers: Mapping[str, str], *, only: Sequence[int] = ()
) -> PositionMatches:
    """Match each line to a position in a province or cluster. Lines of national and regional bodies are rejected.

    `only` selects the unit's lines in a list of the whole country. The keys of its offices then start with its code.
    """
    selected = {number: lines[number] for number in only or range(len(lines))}
    own = {
        number: line
        for number, line in selected.items()
        if not find_national_body(line.unit or "", line.position or "")
    }
    if register.cluster:
        matches = _match_in_cluster(own, register.cluster, answers)
    else:
        matches = _PositionMatcher(own, register, answers, prefix=f"{register.province}/" if only else "").matches
    for number in selected.keys() - own.keys():
        matches.rejected_lines[number] = LineIssue(StaffImportReason.NATIONAL, "unit", lines[number].unit or "")
    return matches


def _match_in_cluster(lines: Mapping[int, StaffLine], cluster: str, answers: Mapping[str, str]) -> PositionMatches:
    """Match a cluster's list, which fills only the cluster's own positions and creates no offices."""
    matches = PositionMatches()
    for number, line in lines.items():
        title = line.position or ""
        if is_acting(title):
            matches.rejected_lines[number] = LineIssue(StaffImportReason.ACTING, "position", title)
        elif secretary_only_answer(number).items() <= answers.items():
            matches.position_by_line[number] = group("cluster_committee", cluster)
        elif role := role_in_cluster(line.unit or "", title, cluster):
            matches.position_by_line[number] = group(role, cluster)
        else:
            matches.rejected_lines[number] = LineIssue(StaffImportReason.OUTSIDE_CLUSTER, "unit", line.unit or title)
    return matches


class _PositionMatcher:
    """Matches all lines when it is created, and collects the result."""

    def __init__(
        self, lines: Mapping[int, StaffLine], register: RegisterSnapshot, answers: Mapping[str, str], *, prefix: str
    ) -> None:
        self.matches = PositionMatches()
        self._lines = lines
        self._prefix = prefix
        self._register = register
        self._answers = answers
        self._gone_offices: set[str] = set()  # the open offices that the list does not name
        self._merged_keys = {
            office_name_key(office.name, register.province) for office in register.offices.values() if office.is_merged
        }
        self._maybe_national: set[int] = set()  # by the name as written, to which parsing may add the province
        self._match_lines(self._parse_offices())

    def _parse_offices(self) -> dict[int, ParsedOffice]:
        """Parse the office of each line, and reject the lines that cannot be imported."""
        offices = {}
        for number, line in self._lines.items():
            position = line.position or ""
            office_name = office_of(line.unit or "", position, self._register.province)
            office = read_office(office_name, self._register.province) if office_name else None
            if is_acting(position):
                self.matches.rejected_lines[number] = LineIssue(StaffImportReason.ACTING, "position", position)
            elif office is None:
                self.matches.rejected_lines[number] = LineIssue(StaffImportReason.NO_OFFICE, "unit")
            elif office.other_province:
                self.matches.rejected_lines[number] = LineIssue(StaffImportReason.ELSEWHERE, "unit", office_name)
            elif secretary_only_answer(number).items() <= self._answers.items():
                self.matches.position_by_line[number] = group("province_committee", self._register.province)
            else:
                offices[number] = office
                if may_be_national(office_name):
                    self._maybe_national.add(number)
        return offices

    def _match_lines(self, offices: Mapping[int, ParsedOffice]) -> None:
        """Match each line to its office, and then to its role there."""
        lines_by_office: dict[tuple[str, str], list[int]] = defaultdict(list)
        area_offices = {}
        for number, office in offices.items():
            if office.kind in {UnitKind.PROVINCE, UnitKind.CLUSTER}:
                area_offices[number] = office
            else:
                lines_by_office[office.key, office.district].append(number)
        districts: dict[str, set[str]] = defaultdict(set)
        for key, district in lines_by_office:
            districts[key].update(filter(None, [district]))
        unknown: dict[str, _UnknownOffice] = {}
        registered: dict[str, dict[str, list[int]]] = defaultdict(dict)
        for (key, district), numbers in lines_by_office.items():
            office = offices[numbers[0]]
            existing = self._existing_offices(key, district)
            if len(existing) != 1:
                has_namesakes = len(districts[key]) > 1
                office_key = self._prefix + (f"{key}/{district}" if has_namesakes else key)
                is_ambiguous = bool(existing) or (has_namesakes and not district)
                unknown.setdefault(office_key, _UnknownOffice(office, [], is_ambiguous)).lines.extend(numbers)
            elif self._register.offices[existing[0]].is_closed:
                closed = LineIssue(StaffImportReason.CLOSED, "unit", office.name)
                self.matches.rejected_lines.update(dict.fromkeys(numbers, closed))
            else:
                self._assign_office(existing[0], numbers)
                registered[existing[0]].setdefault(office.name, []).extend(numbers)
        for code, lines_by_name in registered.items():
            self._compare_office_name(self._register.offices[code], lines_by_name)
        self._gone_offices = {office.code for office in open_offices(self._register)} - registered.keys()
        self._match_unknown_offices(unknown)
        self._match_roles(area_offices)

    def _match_roles(self, offices: Mapping[int, ParsedOffice]) -> None:
        """Match lines at the province or cluster itself to roles, and ask where the text does not identify one."""
        unmatched_lines: dict[tuple[str, str, str], list[int]] = defaultdict(list)
        for number, office in offices.items():
            position = self._lines[number].position or ""
            role = role_for_job_title(office, position, self._register.province)
            code = office.key or self._register.province
            if role is not None:
                self.matches.position_by_line[number] = group(role, code)
            elif (existing_position := self._existing_position(number)) is not None:
                self.matches.position_by_line[number] = existing_position
            else:
                unmatched_lines[code, office.subdivision, "" if office.subdivision else tidy(position)].append(number)
        for (code, part, position), numbers in unmatched_lines.items():
            self._ask_role(code, part, position, numbers)

    def _compare_office_name(self, office: KnownOffice, lines_by_name: Mapping[str, Sequence[int]]) -> None:
        """Ask which name is right if the list knows an office only by a former name."""
        province = self._register.province
        is_current = office_name_key(office.name, province) in {
            office_name_key(name, province) for name in lines_by_name
        }
        name, numbers = next(iter(lines_by_name.items()))
        if is_current or office_name_key(name, province) in self._merged_keys:
            return
        question = ask_spelling(office, "office", numbers, (office.name, name), self._answers)
        self.matches.questions.append(question)
        if not keeps_register(question):
            self.matches.renamed_offices[office.code] = RenamedOffice(office.code, name, numbers)

    def _match_unknown_offices(self, unknown: Mapping[str, _UnknownOffice]) -> None:
        """Ask about each office that the register does not have. A clear name that is like no other makes a new one."""
        names = {key: office.parsed.name for key, office in unknown.items() if not office.is_ambiguous}
        suggestions = suggest_offices(names, {key: unknown[key].lines for key in names}, self._lines, self._register)
        if unknown:
            self.matches.gone_offices.extend(sorted(self._gone_offices))
        for key, office in unknown.items():
            answer = self._answers.get(f"office:{key}", "")
            if office.is_ambiguous:
                office.lines = [number for number in office.lines if not self._reuse_existing_position(number)]
            if not office.lines:
                continue
            suggestion = suggestions.get(key, "")
            if answer.startswith(RENAME):
                code = answer.removeprefix(RENAME)
                if code in self._gone_offices and not office.is_ambiguous:
                    suggestion = code
                else:
                    answer = ""  # Only an office that the list no longer has can be renamed.
            question = self._office_question(key, office, suggestion, answer, names)
            self.matches.questions.append(question)
            self._apply_office_answer(question, key)

    def _office_question(
        self, key: str, office: _UnknownOffice, suggestion: str, answer: str, names: Mapping[str, str]
    ) -> StaffImportQuestion:
        """Return the question about an unknown office, which is answered already if the office is clearly new.

        `suggestion` is the code of a similar registered office, or the key in `names` of a similar unknown one.
        """
        kind = office.parsed.kind
        paired = self._register.offices.get(suggestion)
        options = [f"{RENAME}{suggestion}"] if suggestion in self._gone_offices else []
        if suggestion:
            options.append(f"same:{paired.name if paired else names[suggestion]}")
        new_kinds = [kind] if paired and kind else IN_PROVINCES
        options += [f"new:{new_kind}" for new_kind in new_kinds]
        is_like_another = suggestion or office.is_ambiguous
        is_clearly_new = kind and not is_like_another and self._maybe_national.isdisjoint(office.lines)
        return StaffImportQuestion(
            key=f"office:{key}",
            asked=QuestionKind.OFFICE,
            words=office.parsed.name,
            lines=office.lines,
            options=[*options, SKIP_LINES],
            answer=answer or (f"new:{kind}" if is_clearly_new else ""),
            paired_with=paired.code if paired else "",
        )

    def _apply_office_answer(self, question: StaffImportQuestion, office_key: str) -> None:
        """Apply the answer about an office to the lines that name it."""
        answer_kind, _colon, argument = question.answer.partition(":")
        if question.answer == SKIP_LINES:
            self._reject_as_skipped(question)
        elif answer_kind == "new" and argument in IN_PROVINCES:
            new_office = NewOffice(
                f"{NEW_OFFICE_PREFIX}{office_key}", UnitKind(argument), question.words, self._register.province
            )
            self.matches.new_offices[new_office.mark] = new_office
            self._assign_office(new_office.mark, question.lines)
        elif question.answer.startswith(RENAME):
            self._gone_offices.remove(argument)  # An office gets only one new name.
            self.matches.renamed_offices[argument] = RenamedOffice(argument, question.words, question.lines)
            self._assign_office(argument, question.lines)
        elif answer_kind == "same" and (office_code := self._office_named(argument)):
            self._assign_office(office_code, question.lines)
        elif (
            answer_kind == "same"
            and (parsed_office := read_office(argument, self._register.province)).kind is UnitKind.PROVINCE
        ):
            self._match_roles(dict.fromkeys(question.lines, parsed_office))
        else:
            self._reject_as_unanswered(question)

    def _ask_role(self, code: str, part: str, position: str, numbers: list[int]) -> None:
        """Ask for the role of provincial office staff. Staff of its other groups have no planning duties by default."""
        key = f"role:{part or position}"
        roles = [*roles_at(UnitKind.PROVINCE), *self._register.added_roles]
        options = [*(f"role:{role}" for role in roles), SEPARATE_OFFICE, SKIP_LINES]
        answer = self._answers.get(key, "") or (SEPARATE_OFFICE if part else "")
        if not answer:  # naming a person as planner answers the question for that person only
            named_planners = [
                number for number in numbers if grant_role_answer(number).items() <= self._answers.items()
            ]
            self.matches.position_by_line.update(dict.fromkeys(named_planners, group("province_strategy", code)))
            numbers = [number for number in numbers if number not in named_planners]
            if not numbers:
                return
        question = StaffImportQuestion(
            key=key,
            asked=QuestionKind.ROLE,
            words=part or self._lines[numbers[0]].position or "",
            lines=numbers,
            options=options,
            answer=answer,
        )
        self.matches.questions.append(question)
        answer_kind, _colon, role = answer.partition(":")
        if answer == SKIP_LINES:
            self._reject_as_skipped(question)
        elif answer == SEPARATE_OFFICE:
            office_name = f"สำนักงานจังหวัด{provinces()[code].name_th}"
            existing = [
                unit.code for unit in self._register.offices.values() if unit.name == office_name and not unit.is_closed
            ]
            mark = f"{NEW_OFFICE_PREFIX}{self._prefix}{SEPARATE_OFFICE}"
            if not existing:
                self.matches.new_offices[mark] = NewOffice(mark, UnitKind.AGENCY, office_name, code, takes_part=False)
            self._assign_office(existing[0] if existing else mark, numbers)
            self.matches.is_planner_by_line.update(dict.fromkeys(numbers, False))
        elif answer_kind == "role" and role in roles:
            self.matches.position_by_line.update(dict.fromkeys(numbers, group(role, code)))
            self.matches.is_planner_by_line.update(dict.fromkeys(numbers, True))
        else:
            self._reject_as_unanswered(question)

    def _assign_office(self, office: str, numbers: Sequence[int]) -> None:
        kind = (
            self.matches.new_offices[office].kind
            if office.startswith(NEW_OFFICE_PREFIX)
            else self._register.offices[office].kind
        )
        self.matches.position_by_line.update(dict.fromkeys(numbers, group(role_of_kind(kind), office)))

    def _reject_as_skipped(self, question: StaffImportQuestion) -> None:
        self.matches.rejected_lines.update(
            dict.fromkeys(question.lines, LineIssue(StaffImportReason.LEFT_OUT, "unit", question.words))
        )

    def _reject_as_unanswered(self, question: StaffImportQuestion) -> None:
        column = "unit" if question.asked is QuestionKind.OFFICE else "position"
        self.matches.rejected_lines.update(
            dict.fromkeys(question.lines, LineIssue(StaffImportReason.OPEN, column, question.words))
        )

    def _existing_offices(self, key: str, district: str) -> list[str]:
        """Return the existing offices with a name, preferring those in the given district."""
        districts = {code: self._district(code) for code in self._register.offices_by_name_key.get(key, ())}
        compatible = [
            code
            for code, office_district in districts.items()
            if not district or not office_district or office_district == district
        ]
        exact = [code for code in compatible if district and districts[code] == district]
        return exact or compatible

    def _district(self, code: str) -> str:
        return read_office(self._register.offices[code].name, self._register.province).district

    def _office_named(self, name: str) -> str | None:
        """Return the code or placeholder of the office that the user named in an answer."""
        key = office_name_key(name, self._register.province)
        open_offices = [code for code in self._register.offices_by_name_key.get(key, ()) if self._is_open(code)]
        if open_offices:
            return open_offices[0]
        mark = f"{NEW_OFFICE_PREFIX}{self._prefix}{key}"
        return mark if mark in self.matches.new_offices else None

    def _is_open(self, code: str) -> bool:
        return code in self._register.offices and not self._register.offices[code].is_closed

    def _reuse_existing_position(self, number: int) -> bool:
        """Give a line the position that its person already has under the same job title.

        Return whether there is one.
        """
        position = self._existing_position(number)
        if position is not None:
            self.matches.position_by_line[number] = position
        return position is not None

    def _existing_position(self, number: int) -> str | None:
        """Return the position that a line's person has in the register with the same job title.

        Such a position shows that the question about this line was answered before.
        """
        line = self._lines[number]
        register = self._register
        people = register.people_by_email.get(line.email or "", ()) or register.people_by_name.get(
            name_key(line.name), ()
        )
        positions = {
            term.position
            for person in people
            for term in register.terms_by_person.get(person, ())
            if line.position
            and tidy(line.position) in map(tidy, term.title.split(JOB_SEPARATOR))
            and self._is_open(split_group(term.position)[1])
        }
        return positions.pop() if len(positions) == 1 else None
