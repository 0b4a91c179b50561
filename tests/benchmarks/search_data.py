"""Builds five years of invented, searchable records for some units.

Each unit and year has a submitted plan with 100 projects, 20 chapters of 2,000 characters, 100 opinions and 12 letters,
and 25 funded projects, 20 measures, 7 meetings and 3 agreements. To save time, the index entries of sealed editions
and letters are written directly, and only Lampang has working copies. The prose is drawn from the Thai user guide.
"""

from __future__ import annotations

import datetime as dt
import json
import random
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from sqlalchemy import delete, insert, select, update

from saanphaen.engine import Base, UnitOfWork
from saanphaen.web.core.help import guide
from saanphaen.workflows.core.search.indexing import build_index_row, insert_entries
from saanphaen.workflows.core.search.models import SearchChange
from saanphaen.workflows.core.search.sources import IndexableEntry
from saanphaen.workflows.install import search_indexer
from saanphaen.workflows.organization.directory.search_scope import unit_keywords
from saanphaen.workflows.plans.models import Document, Edition
from tests.benchmarks import monitoring_data
from tests.support.product import Product

_VERBS = ("พัฒนา", "ส่งเสริม", "ปรับปรุง", "ยกระดับ", "ฟื้นฟู")
_TOPICS = ("แหล่งน้ำ", "ระบบชลประทาน", "การท่องเที่ยว", "อาชีพผู้สูงอายุ", "ถนน", "กาแฟ", "ป่าชุมชน", "ตลาด", "โรงเรียน")


class _TextGenerator:
    def __init__(self) -> None:
        self._rng = random.Random(2569)
        self._prose = " ".join(page.body.striptags() for page in guide.pages("th").values())

    def name(self) -> str:
        return f"{self._rng.choice(_VERBS)}{self._rng.choice(_TOPICS)} หมู่ที่ {self._rng.randrange(10_000)}"

    def prose(self, length: int) -> str:
        start = self._rng.randrange(len(self._prose) - length)
        return f"{self.name()} {self._prose[start : start + length]}"


def build(product: Product, units: Sequence[str]) -> None:
    """Add the records and index them."""
    texts = _TextGenerator()
    monitoring_data.build(product.engine, units)
    for year in range(2571, 2576):
        product.open_cycle(units, fiscal_year=year)
    with product.engine.unit_of_work() as uow:
        _insert(uow, "committee", ({"unit": unit} for unit in units), settings="{}")
        for plan in uow.session.scalars(select(Document).order_by(Document.id)).all():
            _add_records(uow, plan, texts)
            content = list(_content_entries(plan, _submit(uow, plan), texts))
            rows = [build_index_row("edition", entry) for entry in content]
            rows += [build_index_row("letter", entry) for entry in _letter_entries(plan)]
            insert_entries(uow.session, rows)
            if plan.unit == "TH-52":
                _insert(uow, "content_object", map(_working_copy_row, content), document_id=plan.id)
        uow.session.execute(delete(SearchChange).where(SearchChange.source.in_(("edition", "letter"))))
    search_indexer(product.engine).run_due()


def _insert(uow: UnitOfWork, name: str, rows: Iterable[dict[str, Any]] = ({},), **shared: object) -> Any:
    """Insert rows with blanks in the required columns that are not given, and return the first row's key."""
    table = Base.metadata.tables[name]
    blanks = {"TEXT": "", "BOOLEAN": False, "DATE": uow.now.date(), "TIME": dt.time(9), "DATETIME": uow.now}
    required = (column for column in table.c if not (column.nullable or column.primary_key or column.server_default))
    common = {column.name: blanks.get(str(column.type), 1) for column in required} | shared
    statement = insert(table).returning(*table.primary_key)
    return uow.session.connection().execute(statement, [common | row for row in rows]).all()[0][0]


def _submit(uow: UnitOfWork, plan: Document) -> int:
    edition_id = _insert(uow, "plan_edition", document_id=plan.id, state="draft")
    file_id: int = _insert(uow, "plan_file", document_id=plan.id, edition_id=edition_id, role="content")
    uow.session.execute(update(Edition).filter_by(id=edition_id).values(state="submitted", sealed_at=uow.now))
    state = "submitted" if plan.plan_key.startswith("FY2575") else "announced"
    uow.session.execute(update(Document).filter_by(id=plan.id).values(submitted_at=uow.now, state=state))
    return file_id


def _add_records(uow: UnitOfWork, plan: Document, texts: _TextGenerator) -> None:
    unit = plan.unit
    round_id = _insert(uow, "plan_consultation", document_id=plan.id, meeting_date=uow.now.date())
    opinions = ({"text": texts.prose(120), "channel": "site" if number % 5 else "meeting"} for number in range(100))
    _insert(uow, "plan_opinion", opinions, consultation_id=round_id, state="in")
    measures = ({"name": texts.name(), "meaning": texts.prose(80)} for _ in range(20))
    _insert(uow, "data_measure", measures, catalogue=unit, owner=unit, period_kind="year")
    meetings = ({"number": f"{number}/{plan.id}", "place": texts.prose(200)} for number in range(6))
    _insert(uow, "committee_meeting", meetings, unit=unit, stage="signed")
    agreements = ({"title": texts.name(), "purpose": texts.prose(200)} for _ in range(3))
    _insert(uow, "partnership", agreements, unit=unit, kind="mou", state="active")


def _content_entries(plan: Document, file_id: int, texts: _TextGenerator) -> Iterator[IndexableEntry]:
    for category, kind, prefix, count, length in (
        ("project", "project", "โครงการ", 100, 300),
        ("passage", "section", "การ", 20, 2_000),
    ):
        for number in range(count):
            yield IndexableEntry(
                record=plan.id,
                part=f"{kind}{number}",
                category=category,
                scope=file_id,
                kind=kind,
                title=prefix + texts.name(),
                text=texts.prose(length),
                keywords=unit_keywords(plan.unit),
            )


def _working_copy_row(entry: IndexableEntry) -> dict[str, Any]:
    blocks = [{"id": "text", "runs": [{"text": entry.text}]}]
    body: dict[str, object] = {"reason": entry.text} if entry.kind == "project" else {"blocks": blocks}
    return {"uid": entry.part, "kind": entry.kind, "body": json.dumps({"name": entry.title, **body})}


def _letter_entries(plan: Document) -> Iterator[IndexableEntry]:
    for serial in range(12):
        number = f"0017.2/{serial}{plan.id}"
        yield IndexableEntry(
            record=plan.id,
            category="letter",
            scope=plan.id,
            kind="invitation",
            audience="own partner reviewer watcher",
            title=f"หนังสือเชิญประชุม {number}",
            keywords=f"invitation letter {unit_keywords(plan.unit)}",
            facts={"number": number, "date": "2026-03-02"},
        )
