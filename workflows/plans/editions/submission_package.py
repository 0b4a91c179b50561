"""The submission package: what belongs in it, what is there, and what is still missing, by name."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy.orm import Session

from workflows.plans.editions.generated_minutes import generated_minutes
from workflows.plans.editions.lifecycle import files_of
from workflows.plans.editions.printed_documents import StandIns, roles_among, stand_ins
from workflows.plans.editions.required_files import Demand, rules_of, signing_of
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.records import FILES
from workflows.plans.states import NAMING_PEOPLE, FileRole, Level

_NAMES = {
    FileRole.PLAN: "เล่มแผน",
    FileRole.FORMS: "แบบ จ.1 และแบบ จ.1-1",
    FileRole.MINUTES: "รายงานการประชุม",
    FileRole.SURVEY: "รายงานผลการสำรวจ",
    FileRole.ATTENDANCE: "ใบลงทะเบียนหรือรายชื่อบุคคล",
    FileRole.OPINIONS: "แบบแสดงความคิดเห็นรายบุคคล",
    FileRole.ATTACHMENT: "เอกสารประกอบ",
}
_OF_A_CLUSTER = _NAMES | {FileRole.FORMS: "แบบ กจ.1 และแบบ กจ.1-1"}
SIGNED_LETTER = "หนังสือนำส่งที่ลงนามแล้ว"
ALSO_OF_THE_PLAN = frozenset({*NAMING_PEOPLE, FileRole.SURVEY})
"""Members that may hang on the plan as a whole instead of on one edition."""


@dataclass(frozen=True, slots=True)
class Package:
    """The files of a submission and the names of the members that are missing."""

    files: tuple[PlanFile, ...]
    missing: tuple[str, ...]
    has_plan: bool


def kept_with(session: Session, document: Document) -> Sequence[PlanFile]:
    """Return the files of the plan as a whole in the order in which they came."""
    return [file for file in FILES.of(session, document.id) if file.edition_id is None]


def asked_in_package(session: Session, document: Document) -> tuple[FileRole, ...]:
    """Return the plan itself, and what the table of enclosures asks for at its signature."""
    rules = rules_of(session, signing_of(document))
    return tuple(role for role, rule in rules.items() if role is FileRole.PLAN or rule.demand is not Demand.FREE)


def names_in(document: Document) -> Mapping[FileRole, str]:
    """Return what letters and processes call the members of a plan's package."""
    if document.is_action_plan:
        return _NAMES | {FileRole.PLAN: "เล่มแผนปฏิบัติราชการประจำปี", FileRole.FORMS: "บัญชีลำดับความสำคัญของโครงการ"}
    return _OF_A_CLUSTER if document.level == Level.CLUSTER else _NAMES


def missing_of(asked: Iterable[FileRole], files: Iterable[PlanFile], also: StandIns) -> tuple[FileRole, ...]:
    """Return what is asked for and not among the files, nor what they `also` count as."""
    there = roles_among(files, also)
    return tuple(role for role in asked if role not in there)


def package_of(session: Session, document: Document, edition: Edition) -> Package:
    """Return the package of an edition; a partial one names what it lacks."""
    own, kept = files_of(session, edition), kept_with(session, document)
    files = (*own, *(file for file in kept if file.role in ALSO_OF_THE_PLAN))
    also = stand_ins(session, own)
    missing = missing_of(asked_in_package(session, document), (*own, *kept), also)
    missing = generated_minutes(session, document.id).still_missing(missing, document.id, edition.number)
    names = tuple(names_in(document)[role] for role in missing)
    return Package(files, names, FileRole.PLAN in roles_among(own, also))
