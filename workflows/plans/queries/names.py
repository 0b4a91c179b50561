"""Looks up display names for business keys, and the options of form fields that choose an edition or file.

A business key links a process instance to a plan or a planning cycle. An edition is a numbered version of a plan.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import case, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import PreparedOfSome
from saanphaen.workflows.core.database.read_cache import once_per_key
from saanphaen.workflows.plans.access.edition_access import filter_readable_files
from saanphaen.workflows.plans.editions.edition_status import EditionVerdict, verdicts_by_edition
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.models import Cycle, CycleUnit, Document
from saanphaen.workflows.plans.records import EDITIONS, FILES
from saanphaen.workflows.plans.states import GENERATED_FILE_ROLES, PlanLevel

_VERDICT_NAMES = {
    EditionVerdict.DRAFT: "ร่าง",
    EditionVerdict.SUBMITTED: "ส่งพิจารณาแล้ว",
    EditionVerdict.DECIDED: "มีมติแล้ว",
    EditionVerdict.SIGNED: "ลงนามแล้ว",
    EditionVerdict.RETURNED: "ถูกส่งกลับแก้ไข",
    EditionVerdict.REJECTED: "ไม่ได้รับความเห็นชอบ",
}


# These statements are built once, because every list uses them. They use a subquery for each plan, because PostgreSQL
# would otherwise read the whole tables.
_CODE: Final = select(Cycle.code).where(Cycle.id == Document.cycle_id).scalar_subquery()
_UNIT: Final = (
    select(CycleUnit.name)
    .where(CycleUnit.cycle_id == Document.cycle_id, CycleUnit.unit == Document.unit)
    .scalar_subquery()
)
_PLANS: Final = PreparedOfSome(
    lambda keys: select(
        Document.plan_key, Document.title, Document.level, _CODE.label("cycle"), _UNIT.label("unit")
    ).where(Document.plan_key.in_(keys))
)
_UNIT_NAME: Final = case((CycleUnit.level == str(PlanLevel.PROVINCE), "จังหวัด" + CycleUnit.name), else_=CycleUnit.name)
_ONLY_UNIT: Final = (
    select(case((func.count() == 1, func.min(_UNIT_NAME)))).where(CycleUnit.cycle_id == Cycle.id).scalar_subquery()
)
_CYCLES: Final = PreparedOfSome(
    lambda keys: select(Cycle.code, Cycle.name, _ONLY_UNIT.label("unit")).where(Cycle.code.in_(keys))
)


@dataclass(frozen=True, slots=True)
class SubjectName:
    """The display names for a business key. `plan_key` is empty for a cycle."""

    title: str
    unit: str
    cycle: str
    plan_key: str


@once_per_key
def subjects(session: Session, keys: Collection[str]) -> dict[str, SubjectName]:
    """Return the names of plans and cycles by business key. Unknown keys are omitted."""
    session.flush()
    connection = session.connection()
    names: dict[str, SubjectName] = {}
    for row in _PLANS.rows(connection, keys):
        unit = f"จังหวัด{row['unit']}" if row["level"] == PlanLevel.PROVINCE else row["unit"]
        names[row["plan_key"]] = SubjectName(row["title"], unit, row["cycle"], row["plan_key"])
    remaining_keys = set(keys) - names.keys()
    for row in _CYCLES.rows(connection, remaining_keys):
        names[row["code"]] = SubjectName(row["name"], row["unit"] or "ประเทศไทย", row["code"], "")
    return names


def edition_choices(session: Session, plan_key: str) -> list[tuple[int, str]]:
    """Return the number and label of each edition of a plan that has files, newest first."""
    document = find_document(session, plan_key)
    if document is None:
        return []
    edition_ids_with_files = {file.edition_id for file in FILES.of(session, document.id)}
    editions = [
        edition for edition in reversed(EDITIONS.of(session, document.id)) if edition.id in edition_ids_with_files
    ]
    verdicts = verdicts_by_edition(session, document, editions)
    return [
        (edition.number, f"ฉบับที่ {edition.number} · {_VERDICT_NAMES[verdicts[edition.number]]}") for edition in editions
    ]


def file_choices(session: Session, plan_key: str, capacity: str | None = None) -> list[tuple[int, str]]:
    """Return the ID and name of each uploaded file that a user in the position `capacity` may read, newest first."""
    document = find_document(session, plan_key)
    if document is None:
        return []
    uploaded_files = (
        file for file in reversed(FILES.of(session, document.id)) if file.role not in GENERATED_FILE_ROLES
    )
    return [(file.id, file.name) for file in filter_readable_files(capacity, document, uploaded_files)]
