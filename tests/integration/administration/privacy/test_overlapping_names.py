"""People with overlapping and former names stand in every column of text, and a request touches only one of them.

`make soak` tries more registers.
"""

from __future__ import annotations

import datetime as dt
import itertools
import json
import random
import re
from contextlib import closing
from dataclasses import dataclass
from decimal import Decimal

import pytest
from sqlalchemy import JSON, LargeBinary, String, TypeDecorator, create_engine, insert, select

from saanphaen.engine import Actor, UtcDateTime, sqlite3
from saanphaen.web.administration.privacy.anonymisation import anonymise, preview
from saanphaen.web.administration.privacy.exports import export
from saanphaen.web.administration.privacy.inventory import INVENTORY
from saanphaen.web.administration.privacy.mentions import PassagesUndecided, find_mentions
from saanphaen.web.administration.privacy.person import find_subject
from saanphaen.web.administration.privacy.person_rows import FREE_TEXT_KINDS
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind, Treatment
from saanphaen.web.administration.privacy.tables import table
from saanphaen.workflows.organization.positions.appointments import correct_person, register_person
from saanphaen.workflows.plans.content.storage.change_log import Log
from tests.support.product import Product
from tests.support.speedups.sampling import rounds

ADMIN = Actor("demo-th-system-admin", "system_admin@TH")
TITLES = {"นาย": "นาย", "นางสาว": "น.ส.", "นายแพทย์ ": "นพ.", "ว่าที่ร้อยตรี ": "ว่าที่ ร.ต."}
NOT_INSERTED = {"org_person", "bpm_history", "bpm_process_instance", "bpm_state_part", "search_entry"}
"""The product itself writes these: the register, a running process and the search index."""
MARK = re.compile(r"#\d+#")


@dataclass
class Somebody:
    id: str
    names: list[tuple[str, str]]  # a title and the rest, oldest first
    addresses: list[str]


class Office:
    """A register of similar names, and lines of text whose true subjects are known by their marks."""

    def __init__(self, product: Product, seed: int) -> None:
        self.random = random.Random(seed)
        self.numbers = itertools.count(900_000)
        self.lines: dict[str, tuple[Somebody, str]] = {}
        self.private_texts: dict[str, str] = {}
        given, family = self.random.choice(["มาลี", "ธีระ", "คำปัน"]), self.random.choice(["ดอกไม้", "แก้วคำ", "วงศ์ดี"])
        similar = [f"{given} {family}{end}" for end in ("", "", "มาก", " ณ น่าน")]
        similar += [f"สุ{given} {family}", f"{given} ผลไม้", f"{given} ผลไม้งาม", f"วิภา {family}"]
        self.random.shuffle(similar)
        addresses = [f"{start}mali@nan.example{end}" for start in ("", "su", "a.", "b-") for end in ("", ".org")]
        self.random.shuffle(addresses)
        with product.engine.unit_of_work(ADMIN) as uow:
            self.people = [self._register(uow, similar[n : n + 2], addresses[n : n + 2]) for n in range(0, 8, 2)]
        self.subject = self.people[0]

    def _register(self, uow, names, addresses) -> Somebody:
        titled = [(self.random.choice(list(TITLES)), name) for name in names]
        person = register_person(uow.session, "".join(titled[0]), email=addresses[0]).id
        correct_person(uow.session, person, name="".join(titled[1]), email=addresses[1], actor=ADMIN, now=uow.now)
        return Somebody(person, titled, addresses)

    def line(self, person: Somebody) -> str:
        title, name = self.random.choice(person.names)
        spellings = [title + name, TITLES[title] + name, f"คุณ{name}", name, name.replace(" ", "  ")]
        spelling = self.random.choice(spellings)
        before, after = self.random.choice(["", "ถาม", "เรียน "]), self.random.choice(["", "เสนอ", " แจ้ง"])
        if self.random.random() < 0.25:
            spelling = self.random.choice([str.lower, str.title])(self.random.choice(person.addresses))
        mark = f"#{next(self.numbers)}#"
        self.lines[mark] = (person, f"{before}{spelling}{after} {mark}")
        return self.lines[mark][1]

    def text(self, owner: str = "") -> str:
        private = f"private{next(self.numbers)}"
        self.private_texts[private] = owner
        return "\n".join([*map(self.line, self.random.sample(self.people, len(self.people))), private])

    def answers(self, mentions) -> dict[str, bool]:
        passages = [question.passage for question in mentions.questions(for_erasure=False)]
        marks = {passage.key: MARK.search(passage.after)[0] for passage in passages}
        return {key: self.lines[mark][0] is self.subject for key, mark in marks.items()}

    def fill_every_table(self, url: str) -> None:
        """Insert a row for each of two people. The rows refer to nothing, so the database must not check them."""
        database = create_engine(url, module=sqlite3)
        with database.begin() as connection:
            connection.exec_driver_sql("PRAGMA ignore_check_constraints = ON")
            for description in INVENTORY:
                if description.columns_of_kind(*FREE_TEXT_KINDS) and description.table not in NOT_INSERTED:
                    for owner in self.people[:2]:
                        connection.execute(insert(table(description.table)).values(self._row(description, owner)))
        database.dispose()

    def _row(self, description, owner: Somebody) -> dict[str, object]:
        people = description.columns_of_kind(ColumnKind.PERSON)
        other = self.subject if owner is not self.subject else self.people[2]
        row = dict.fromkeys(people, other.id) | dict.fromkeys(people[:1], owner.id)
        for column in (column for column in table(description.table).c if column.name not in row):
            kind = description.columns.get(column.name)
            if kind is ColumnKind.DATA and not isinstance(column.type, LargeBinary):
                data = {"note": self.text(owner.id if people else ""), "amount": 7}
                row[column.name] = data if isinstance(column.type, JSON) else json.dumps(data, ensure_ascii=False)
            elif kind in FREE_TEXT_KINDS and isinstance(column.type, String):
                row[column.name] = self.text(owner.id if people else "")
            elif not column.nullable or column.name == "valid_to":
                row[column.name] = self._filler(column)
        return row | ({"document_id": 1} if description.table in ("content_change", "content_object") else {})

    def _filler(self, column) -> object:
        moment = dt.datetime(2020, 1, 1, tzinfo=dt.UTC)
        if isinstance(column.type, UtcDateTime | JSON):
            return moment if isinstance(column.type, UtcDateTime) else {}
        number = next(self.numbers)
        fillers = {str: str(number), bytes: b"x", bool: False, dt.date: moment.date(), dt.time: moment.time()}
        return Decimal(1) if isinstance(column.type, TypeDecorator) else fillers.get(column.type.python_type, number)


def shown_cells(product: Product) -> dict[tuple[str, str, str], str]:
    """Return every stored text with a mark, by table, record and column, as the product reads it."""
    cells = {}
    with product.engine.reading() as read:
        for description in INVENTORY:
            sql_table = table(description.table)
            for row in read.session.execute(select(sql_table)).mappings():
                record = "/".join(str(row[key.name]) for key in sql_table.primary_key.columns)
                for column in description.columns:
                    value = row[column]
                    text = value.decode("utf-8", "replace") if isinstance(value, bytes) else str(value)
                    if description.table == "content_change":
                        text = Log(read.session, row["document_id"]).masked(row["id"], text)
                    is_erasure = description.table == "content_change" and row["act"] == "erased"
                    if MARK.search(text) and not is_erasure:
                        cells[description.table, record, column] = text
    return cells


@pytest.mark.parametrize("seed", range(rounds(2, 40)))
def test_an_export_and_an_erasure_concern_one_person(sqlite_url, tmp_path, seed) -> None:
    with closing(Product(sqlite_url, tmp_path)) as product:
        cycle = product.open_cycle(["TH-52"])
        office = Office(product, seed)
        product.act(f"{cycle}/TH-52", "work_plan", {"note": office.text(), "questions": "\n".join([office.text()] * 9)})
        office.fill_every_table(sqlite_url)
        subject, others = office.subject, office.people[1:]
        own_lines = {mark: line for mark, (person, line) in office.lines.items() if person is subject}
        other_lines = {mark: line for mark, (person, line) in office.lines.items() if person is not subject}
        before = shown_cells(product)
        with_text = {entry.table for entry in INVENTORY if entry.columns_of_kind(ColumnKind.NAME, ColumnKind.TEXT)}
        assert with_text - {name for name, _record, _column in before} <= NOT_INSERTED

        with product.engine.reading() as read:
            person = find_subject(read.session, subject.id)
            mentions = find_mentions(read, person)
            answers = office.answers(mentions)
            exported = "".join(export(read.session, person, read.now, mentions=mentions, answers=answers))
            kept = {(cell.description.table, cell.record) for cell in preview(read, person).kept_records}
            register = [find_subject(read.session, other.id) for other in others]

        tables = json.loads(exported)["tables"].values()
        mentioning = {line["text"] for entry in tables for line in entry["mentions"]}
        assert mentioning == set(own_lines.values())
        assert [line for line in other_lines.values() if line in exported] == []
        assert [other.id for other in others if other.id in exported] == []
        assert {office.private_texts[text] for text in re.findall(r"private\d+", exported)} == {subject.id}

        with pytest.raises(PassagesUndecided), product.engine.unit_of_work(ADMIN) as uow:
            anonymise(uow, person, reason="คำขอ")
        with product.engine.unit_of_work(ADMIN) as uow:
            reference = anonymise(uow, person, reason="คำขอ", answers=answers).reference

        after = shown_cells(product)
        deleting = {entry.table for entry in INVENTORY if entry.treatment is Treatment.DELETED}
        for place, old in before.items():
            new = after.get(place)
            if new is None:
                assert place[0] in deleting
                assert office.private_texts[re.search(r"private\d+", old)[0]] == subject.id, place
            elif place[:2] in kept:
                assert new == old, place
            else:
                for mark in MARK.findall(old):
                    erased = rf"(ถาม|เรียน )?(คุณ)?{re.escape(reference)}(เสนอ| แจ้ง)? {mark}"
                    assert other_lines[mark] in new if mark in other_lines else re.search(erased, new), (place, mark)
        official = {entry.table for entry in INVENTORY if entry.treatment is Treatment.BY_LAW}
        assert {name for name, _record in kept} <= official
        with product.engine.reading() as read:
            assert [find_subject(read.session, other.id) for other in others] == register
            erased_person = find_subject(read.session, subject.id)
        assert (erased_person.names, erased_person.addresses) == ((), ())
        assert product.engine.verify_audit().verified
