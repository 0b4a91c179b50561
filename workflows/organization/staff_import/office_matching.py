"""At which office, and in which role there, each line of a list has somebody; offices that are new are proposed."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from workflows.organization.geography import provinces
from workflows.organization.roles import IN_PROVINCES, UnitKind, group, split_group
from workflows.organization.staff_import.names import name_key
from workflows.organization.staff_import.questions import LEAVE, Asked, Question, grant
from workflows.organization.staff_import.reader import StaffLine
from workflows.organization.staff_import.reasons import Reason, Why
from workflows.organization.staff_import.register_snapshot import Register
from workflows.organization.staff_import.role_matching import is_acting, office_of, role_in, role_of_kind, roles_at
from workflows.organization.staff_import.term_dates import BETWEEN
from workflows.organization.structure.office_names import OfficeWords, key_of, read_office, tidy
from workflows.organization.structure.similar_offices import similar_offices

NEW: Final = "+"
"""Begins the mark of an office that is not there yet."""
OWN: Final = "own"
"""Marks the provincial office as an office of its own, for those who work there and have no part in planning."""


@dataclass(frozen=True, slots=True)
class NewOffice:
    """An office that the list names and the register does not."""

    mark: str
    kind: UnitKind
    name: str
    takes_part: bool = True
    """Whether plans ask and invite it."""


@dataclass(slots=True)
class Places:
    """What the lines say of offices and roles."""

    of_line: dict[int, str] = field(default_factory=dict)
    """The position, `agency@TH-55-A1`; at an office that is to be made `agency@+สำนักงานเกษตร`."""
    wrong: dict[int, Why] = field(default_factory=dict)
    questions: list[Question] = field(default_factory=list)
    new: dict[str, NewOffice] = field(default_factory=dict)
    plans: dict[int, bool] = field(default_factory=dict)
    """Whether a line has planning duties, where the answer about its role says so."""


def find_places(lines: Sequence[StaffLine], register: Register, answers: Mapping[str, str]) -> Places:
    """Return where each line has somebody."""
    return _Finder(lines, register, answers).found


class _Finder:
    def __init__(self, lines: Sequence[StaffLine], register: Register, answers: Mapping[str, str]) -> None:
        self.found = Places()
        self._lines, self._register, self._answers = lines, register, answers
        self._names: dict[str, str] = {}  # of offices in the list that are not there yet, by key
        self._sort(self._read())

    def _read(self) -> dict[int, OfficeWords]:
        """Read the words of all lines; what cannot be is wrong."""
        said = {}
        for number, line in enumerate(self._lines):
            position = line.position or ""
            words = office_of(line.unit or "", position, self._register.province)
            office = read_office(words, self._register.province) if words else None
            if is_acting(position):
                self.found.wrong[number] = Why(Reason.ACTING, "position", position)
            elif office is None:
                self.found.wrong[number] = Why(Reason.NO_OFFICE, "unit")
            elif office.elsewhere:
                self.found.wrong[number] = Why(Reason.ELSEWHERE, "unit", words)
            else:
                said[number] = office
        return said

    def _sort(self, said: Mapping[int, OfficeWords]) -> None:
        """Bring each line to its office, and there to its role."""
        same: dict[tuple[str, str], list[int]] = defaultdict(list)
        above = {}
        for number, office in said.items():
            if office.kind in {UnitKind.PROVINCE, UnitKind.CLUSTER}:
                above[number] = office
            else:
                same[office.key, office.district].append(number)
        for (key, district), numbers in same.items():
            self._bring(key, district, numbers, said[numbers[0]], {place for name, place in same if name == key})
        self._give_roles(above)

    def _give_roles(self, said: Mapping[int, OfficeWords]) -> None:
        """Bring lines of the province or cluster itself to their roles, and ask where the words do not tell them."""
        roles: dict[tuple[str, str, str], list[int]] = defaultdict(list)
        for number, office in said.items():
            position = self._lines[number].position or ""
            role = role_in(office, position, self._register.province)
            code = office.key or self._register.province
            if role is not None:
                self.found.of_line[number] = group(role, code)
            elif (before := self._remembered(number)) is not None:
                self.found.of_line[number] = before
            else:
                roles[code, office.part, "" if office.part else tidy(position)].append(number)
        for (code, part, position), numbers in roles.items():
            self._ask_role(code, part, position, numbers)

    def _bring(self, key: str, district: str, numbers: list[int], office: OfficeWords, districts: set[str]) -> None:
        """Bring the lines of one office to it, or to one that is to be made."""
        there = self._known(key, district)
        if len(there) == 1 and self._register.offices[there[0]].is_closed:
            self.found.wrong.update(dict.fromkeys(numbers, Why(Reason.CLOSED, "unit", office.name)))
            return
        if len(there) == 1:
            self._put(there[0], numbers)
            return
        named = districts - {""}
        if not district and len(named) == 1:  # it is said once where it lies
            (district,) = named
        mark = f"{key}/{district}" if len(named) > 1 else key
        usual = f"new:{office.kind}" if office.kind else ""
        alike: list[str] = []
        if there or (len(named) > 1 and not district):
            usual = ""
        else:
            alike = self._alike(office.name)
            usual = "" if alike else usual
        self._names.setdefault(key, office.name)
        waiting = [number for number in numbers if usual or not self._put_back(number)]
        if not waiting:
            return
        options = [*(f"same:{name}" for name in alike), *(f"new:{kind}" for kind in IN_PROVINCES), LEAVE]
        answer = self._answers.get(f"office:{mark}", "") or usual
        asked = Question(f"office:{mark}", Asked.OFFICE, office.name, waiting, options, answer)
        self.found.questions.append(asked)
        self._answer(asked, mark)

    def _answer(self, asked: Question, mark: str) -> None:
        """Do with the lines of an office what was answered."""
        way, _colon, what = asked.answer.partition(":")
        if asked.answer == LEAVE:
            self._leave(asked)
        elif way == "new" and what in IN_PROVINCES:
            made = NewOffice(f"{NEW}{mark}", UnitKind(what), asked.words)
            self.found.new[made.mark] = made
            self._put(made.mark, asked.lines)
        elif way == "same" and (other := self._other(what)):
            self._put(other, asked.lines)
        elif way == "same" and (home := read_office(what, self._register.province)).kind is UnitKind.PROVINCE:
            self._give_roles(dict.fromkeys(asked.lines, home))
        else:
            self._wait(asked)

    def _ask_role(self, code: str, part: str, position: str, numbers: list[int]) -> None:
        """Ask what people of the provincial office do; who is in another group of it has no part in planning."""
        key, roles = f"role:{part or position}", [*roles_at(UnitKind.PROVINCE), *self._register.added_roles]
        options = [*(f"role:{role}" for role in roles), OWN, LEAVE]
        answer = self._answers.get(key, "") or (OWN if part else "")
        if not answer:  # naming a person as planner answers the question for that person only
            named = [number for number in numbers if grant(number).items() <= self._answers.items()]
            self.found.of_line.update(dict.fromkeys(named, group("province_strategy", code)))
            numbers = [number for number in numbers if number not in named]
            if not numbers:
                return
        asked = Question(key, Asked.ROLE, part or self._lines[numbers[0]].position or "", numbers, options, answer)
        self.found.questions.append(asked)
        way, _colon, role = answer.partition(":")
        if answer == LEAVE:
            self._leave(asked)
        elif answer == OWN:
            home = f"สำนักงานจังหวัด{provinces()[code].name_th}"
            there = [unit.code for unit in self._register.offices.values() if unit.name == home and not unit.is_closed]
            if not there:
                self.found.new[f"{NEW}{OWN}"] = NewOffice(f"{NEW}{OWN}", UnitKind.AGENCY, home, takes_part=False)
            self._put(there[0] if there else f"{NEW}{OWN}", numbers)
            self.found.plans.update(dict.fromkeys(numbers, False))
        elif way == "role" and role in roles:
            self.found.of_line.update(dict.fromkeys(numbers, group(role, code)))
            self.found.plans.update(dict.fromkeys(numbers, True))
        else:
            self._wait(asked)

    def _put(self, office: str, numbers: Sequence[int]) -> None:
        kind = self.found.new[office].kind if office.startswith(NEW) else self._register.offices[office].kind
        self.found.of_line.update(dict.fromkeys(numbers, group(role_of_kind(kind), office)))

    def _leave(self, asked: Question) -> None:
        self.found.wrong.update(dict.fromkeys(asked.lines, Why(Reason.LEFT_OUT, "unit", asked.words)))

    def _wait(self, asked: Question) -> None:
        field_ = "unit" if asked.asked is Asked.OFFICE else "position"
        self.found.wrong.update(dict.fromkeys(asked.lines, Why(Reason.OPEN, field_, asked.words)))

    def _known(self, key: str, district: str) -> list[str]:
        """Return the offices that are there under a name; of two the one in the district that is named."""
        there = {code: self._district(code) for code in self._register.by_key.get(key, ())}
        fitting = [code for code, place in there.items() if not district or not place or place == district]
        exact = [code for code in fitting if district and there[code] == district]
        return exact or fitting

    def _district(self, code: str) -> str:
        return read_office(self._register.offices[code].name, self._register.province).district

    def _other(self, name: str) -> str | None:
        """Return the office that somebody has named as the one that is meant."""
        key = key_of(name, self._register.province)
        there = [code for code in self._register.by_key.get(key, ()) if self._is_open(code)]
        if there:
            return there[0]
        return f"{NEW}{key}" if f"{NEW}{key}" in self.found.new else None

    def _alike(self, name: str) -> list[str]:
        """Return the names of similar offices. A provincial office may also be misspelt within the list itself."""
        offices = self._register.offices
        there = self._register.by_key.values()
        names = [offices[codes[0]].name for codes in there if self._is_open(codes[0])]
        if "จังหวัด" in name:
            names += self._names.values()
        return similar_offices(name, {known: known for known in names}, self._register.province)

    def _is_open(self, code: str) -> bool:
        return code in self._register.offices and not self._register.offices[code].is_closed

    def _put_back(self, number: int) -> bool:
        """Bring a line to where its person is already with the same words; tell whether there is such a place."""
        before = self._remembered(number)
        if before is not None:
            self.found.of_line[number] = before
        return before is not None

    def _remembered(self, number: int) -> str | None:
        """Return the position that this person has in the register as what the line says: it was answered before."""
        line, register = self._lines[number], self._register
        people = register.by_email.get(line.email or "", ()) or register.by_name.get(name_key(line.name), ())
        found = {
            term.position
            for person in people
            for term in register.of_person.get(person, ())
            if line.position
            and tidy(line.position) in map(tidy, term.title.split(BETWEEN))
            and self._is_open(split_group(term.position)[1])
        }
        return found.pop() if len(found) == 1 else None
