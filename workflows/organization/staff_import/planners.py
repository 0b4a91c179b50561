"""Decides by job title who in a staff list gets an office's planning role.

Working at the office is not enough. A title that no pattern matches gives no planning duties, and people without such
duties are skipped.

Programme officers and section heads get the role only if the office has no head, representative or planning employee. A
person without a job title gets it only in a strategy group, or as the office's only row.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from functools import lru_cache
from typing import Final

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.geography import province_of, provinces
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.roles import ROLES, UnitKind, role_of, split_group
from saanphaen.workflows.organization.staff_import.office_matching import PositionMatches
from saanphaen.workflows.organization.staff_import.people_matching import PeopleMatches
from saanphaen.workflows.organization.staff_import.questions import (
    LEAVE_VACANT,
    QuestionKind,
    StaffImportQuestion,
    grant_role_answer,
)
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm, RegisterSnapshot
from saanphaen.workflows.organization.staff_import.role_matching import full_title, office_in_job_title

_PLANNING_GROUPS: Final = frozenset({"province_strategy", "cluster_office"})
"""Roles of groups that exist for planning, so that all their desk staff take part."""


class StaffJobKind(Enum):
    """The kinds of job that the import distinguishes."""

    PLANNER = auto()  # plans, or leads or represents the office
    OFFICER = auto()  # runs the office's programmes
    CLERK = auto()
    UNSTATED = auto()
    OTHER = auto()


# The words that begin the title of a desk job: deputy, head, officer, analyst and so on.
_DESK: Final = "รอง|หัวหน้า|ผู้|นัก|เจ้าหน้าที่|เจ้าพนักงาน|พนักงานวิเคราะห์|กลุ่มงาน"
# แผน alone also begins แผนก (section), แผนที่ (map) and แผนไทย (traditional medicine).
_PLANNING: Final = r"นโยบาย|ยุทธศาสตร์|งบประมาณ|แผน(?:งาน|พัฒนา|และ|ฯ|\s|$)"
# Matches the title of somebody who leads or represents an office, or of a deputy or assistant, such as `นายอำเภอ`
# (district chief) or `รองผู้อำนวยการ` (deputy director), but not `หัวหน้าฝ่าย` (head of a section).
_HEAD: Final = (
    r"(?:รอง|ผู้ช่วย)?(?:ปลัด|นายอำเภอ|นายก|ประธาน|เลขาธิการ|กรรมการ|อธิการบดี|ผู้แทน|ผู้ประสานงาน"
    r"|(?:ผู้อำนวยการ|หัวหน้า|ผู้จัดการ)(?:สำนักงาน|สำนักปลัด|ส่วนราชการ|หน่วย|หน่วยงาน)?$)"
)
_PATTERNS: Final = (
    (StaffJobKind.PLANNER, re.compile(rf"(?:{_DESK}).*(?:{_PLANNING})|นักวิเคราะห์ฯ?$|{_HEAD}")),
    (
        StaffJobKind.OFFICER,
        re.compile("นัก(?:วิชาการ|วิเคราะห์|ส่งเสริม|พัฒนา|บริหาร|ผังเมือง)|(?:หัวหน้า|ผู้อำนวยการ)(?:กลุ่ม|ฝ่าย|กอง|ส่วน)"),
    ),
    (StaffJobKind.CLERK, re.compile("นักจัดการ|.*(?:ธุรการ|ข้อมูล|สถิติ|คอมพิวเตอร์|โครงการ)|เจ้าหน้าที่$")),
)
_SECTIONS: Final = ("กลุ่มงาน", "การเงิน", "การพยาบาล")
"""Parts of an office whose names begin like the name of an office."""


@lru_cache(maxsize=5_000)
def classify_job_title(title: str, province: str) -> StaffJobKind:
    """Return the kind of job that a title names; the name of a role counts as a planning job."""
    text = full_title(title).lstrip("-–•*= ")  # bullets, and the dash that fills an empty cell
    if not text:
        return StaffJobKind.UNSTATED
    headed_office = office_in_job_title(title, province)
    if (headed_office and not headed_office.startswith(_SECTIONS)) or any(
        title == role.name_th for role in ROLES.values()
    ):
        return StaffJobKind.PLANNER
    return next((job for job, pattern in _PATTERNS if pattern.match(text)), StaffJobKind.OTHER)


@dataclass(slots=True)
class Planners:
    """The lines that get no role, and the offices that would have nobody."""

    skipped: dict[int, str] = field(default_factory=dict)
    """The position that each skipped line would get if the importer chose it."""
    rejected_lines: dict[int, LineIssue] = field(default_factory=dict)
    questions: list[StaffImportQuestion] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class PlannerFinder:
    """Applies the defaults and the importer's answers to one list."""

    lines: Sequence[StaffLine]
    position_matches: PositionMatches
    people: PeopleMatches
    register: RegisterSnapshot
    answers: Mapping[str, str]

    def find(self, usable: Collection[int], ending: Collection[int]) -> Planners:
        """Decide who on the `usable` lines gets the role.

        `ending` are the appointments that the importer chose to end.
        """
        planners = Planners()
        person_of = {
            number: listed_person.person.id
            for listed_person in self.people.listed_people
            if listed_person.person
            for number in listed_person.lines
        }
        first_line = {
            number: listed_person.lines[0]
            for listed_person in self.people.listed_people
            for number in listed_person.lines
        }
        for position, numbers in self._by_position(first_line).items():
            unexpired_terms = [
                term
                for term in self.register.terms_by_position.get(position, ())
                if term.is_unexpired(self.register.now)
            ]
            holders = {term.person for term in unexpired_terms}
            chosen = {number for number in numbers if person_of.get(number) in holders}
            chosen.update(self._lines_with_role(position, numbers, unexpired_terms))
            chosen_people = {first_line[number] for number in chosen}
            usable_lines = [number for number in numbers if number in usable]
            skipped_lines = [number for number in usable_lines if first_line[number] not in chosen_people]
            planners.skipped.update(dict.fromkeys(skipped_lines, position))
            listed = {person_of.get(number) for number in usable_lines}
            keeps_holder = any(term.id not in ending and term.person not in listed for term in unexpired_terms)
            if not keeps_holder and not any(
                self._is_still_employed(number) for number in usable_lines if number not in planners.skipped
            ):
                self._ask_for_planner(position, skipped_lines, planners)
        return planners

    def _by_position(self, numbers: Collection[int]) -> Mapping[str, Sequence[int]]:
        """Group the lines whose role follows from their office alone."""
        grouped = defaultdict(list)
        for number in sorted(numbers):
            position = self.position_matches.position_by_line[number]
            role = role_of(split_group(position)[0])
            if role.level not in {UnitKind.PROVINCE, UnitKind.CLUSTER} or role.code in _PLANNING_GROUPS:
                grouped[position].append(number)
        return grouped

    def _lines_with_role(
        self, position: str, numbers: Sequence[int], unexpired_terms: Sequence[KnownTerm]
    ) -> Iterator[int]:
        """Yield the lines that get the role. Unticked lines still count here, so unticking one promotes nobody."""
        province = self._province_of(split_group(position)[1])
        jobs = {number: classify_job_title(self.lines[number].position or "", province) for number in numbers}
        present_jobs = {job for number, job in jobs.items() if self._is_still_employed(number)}
        present_jobs.update(classify_job_title(term.title, province) for term in unexpired_terms)
        eligible_jobs = {StaffJobKind.PLANNER}
        if split_group(position)[0] in _PLANNING_GROUPS:
            eligible_jobs |= {StaffJobKind.OFFICER, StaffJobKind.CLERK, StaffJobKind.UNSTATED}
        elif StaffJobKind.PLANNER not in present_jobs:
            eligible_jobs.add(StaffJobKind.OFFICER)
        if len(numbers) == 1:  # a list of contacts: one name for each office
            eligible_jobs.add(StaffJobKind.UNSTATED)
        for number, job in jobs.items():
            # The user's answer about the line or its group takes precedence over the job title.
            if grant_role_answer(
                number
            ).items() <= self.answers.items() or self.position_matches.is_planner_by_line.get(
                number, job in eligible_jobs
            ):
                yield number

    def _province_of(self, office: str) -> str:
        """Return the province whose name a job title may leave out. Outside the provinces, any of them will do."""
        if not self.register.is_national:
            return self.register.province
        new_office = self.position_matches.new_offices.get(office)
        return new_office.province if new_office else province_of(office) or min(provinces())

    def _is_still_employed(self, number: int) -> bool:
        end = self.lines[number].end
        return end is None or end >= day_of(self.register.now)

    def _ask_for_planner(self, position: str, skipped: Sequence[int], planners: Planners) -> None:
        """Ask who plans for an office that would have no planner. The office's lines wait for the answer."""
        numbers = [
            number
            for number in skipped
            if self._is_still_employed(number) and number not in self.position_matches.is_planner_by_line
        ]
        if not numbers:
            return
        key = f"planner:{position}"
        options = [*(f"line:{number}" for number in numbers), LEAVE_VACANT]
        answer = self.answers[key] if self.answers.get(key) in options else ""
        planners.questions.append(
            StaffImportQuestion(
                key=key, asked=QuestionKind.PLANNER, words=position, lines=numbers, options=options, answer=answer
            )
        )
        if not answer:
            planners.rejected_lines.update(
                dict.fromkeys(numbers, LineIssue(StaffImportReason.OPEN, "position", position))
            )
        elif answer != LEAVE_VACANT:
            del planners.skipped[numbers[options.index(answer)]]
