"""Works out which files belong in a plan's submission package, and which are still missing.

The package is what a province or cluster sends for national review: the files of one edition (version) of the plan,
with its meeting documents and survey. A file's role says which kind of document it is.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.editions.generated_minutes import generated_minutes
from saanphaen.workflows.plans.editions.lifecycle import files_of
from saanphaen.workflows.plans.editions.printed_documents import (
    SubstitutedRoles,
    find_substituted_roles,
    fulfilled_roles,
)
from saanphaen.workflows.plans.editions.required_files import Demand, file_rules_for_step, signing_step_for
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.records import FILES
from saanphaen.workflows.plans.states import PERSONAL_DATA_FILE_ROLES, FileRole, PlanLevel

_ROLE_NAMES = {
    FileRole.PLAN: "เล่มแผน",
    FileRole.FORMS: "แบบ จ.1 และแบบ จ.1-1",
    FileRole.MINUTES: "รายงานการประชุม",
    FileRole.SURVEY: "รายงานผลการสำรวจ",
    FileRole.ATTENDANCE: "ใบลงทะเบียนหรือรายชื่อบุคคล",
    FileRole.OPINIONS: "แบบแสดงความคิดเห็นรายบุคคล",
    FileRole.ATTACHMENT: "เอกสารประกอบ",
}
_CLUSTER_ROLE_NAMES = _ROLE_NAMES | {FileRole.FORMS: "แบบ กจ.1 และแบบ กจ.1-1"}
SIGNED_LETTER = "หนังสือนำส่งที่ลงนามแล้ว"
PLAN_LEVEL_ROLES = frozenset({*PERSONAL_DATA_FILE_ROLES, FileRole.SURVEY})
"""The roles of package files that may be attached to the plan as a whole instead of to one edition."""


@dataclass(frozen=True, slots=True)
class SubmissionPackage:
    """The files of a submission, and the names of the required documents that are missing."""

    files: tuple[PlanFile, ...]
    missing: tuple[str, ...]
    has_plan: bool


def plan_level_files(session: Session, document: Document) -> Sequence[PlanFile]:
    """Return the files of the plan as a whole in the order in which they were added."""
    return [file for file in FILES.of(session, document.id) if file.edition_id is None]


def required_package_roles(session: Session, document: Document) -> tuple[FileRole, ...]:
    """Return the role of the plan book, and the file roles that the signing step requires."""
    rules = file_rules_for_step(session, signing_step_for(document))
    return tuple(role for role, rule in rules.items() if role is FileRole.PLAN or rule.demand is not Demand.FREE)


def package_role_names(document: Document) -> Mapping[FileRole, str]:
    """Return the Thai name of each file role in a plan's package, as letters and processes use it."""
    if document.is_action_plan:
        return _ROLE_NAMES | {FileRole.PLAN: "เล่มแผนปฏิบัติราชการประจำปี", FileRole.FORMS: "บัญชีลำดับความสำคัญของโครงการ"}
    return _CLUSTER_ROLE_NAMES if document.level == PlanLevel.CLUSTER else _ROLE_NAMES


def find_missing_roles(
    required_roles: Iterable[FileRole], files: Iterable[PlanFile], substituted_roles: SubstitutedRoles
) -> tuple[FileRole, ...]:
    """Return the required roles that neither the files nor their generated documents fill."""
    present_roles = fulfilled_roles(files, substituted_roles)
    return tuple(role for role in required_roles if role not in present_roles)


def build_submission_package(session: Session, document: Document, edition: Edition) -> SubmissionPackage:
    """Return the submission package of an edition, with the names of any missing documents."""
    edition_files = files_of(session, edition)
    plan_files = plan_level_files(session, document)
    files = (*edition_files, *(file for file in plan_files if file.role in PLAN_LEVEL_ROLES))
    substituted_roles = find_substituted_roles(session, edition_files)
    missing = find_missing_roles(
        required_package_roles(session, document), (*edition_files, *plan_files), substituted_roles
    )
    missing = generated_minutes(session, document.id).still_missing(missing, document.id, edition.number)
    names = tuple(package_role_names(document)[role] for role in missing)
    return SubmissionPackage(files, names, FileRole.PLAN in fulfilled_roles(edition_files, substituted_roles))
