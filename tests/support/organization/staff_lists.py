"""Builders for staff lists, register snapshots and import previews."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine, StaffList
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices, propose
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownOffice, KnownTerm, RegisterSnapshot

LAMPANG = "TH-52"
THAI = dt.timezone(dt.timedelta(hours=7))
NOW = dt.datetime(2026, 12, 24, 9, 0, tzinfo=THAI)
SINCE = dt.datetime(2024, 10, 1, tzinfo=THAI)
OCTOBER = dt.datetime(2027, 10, 1, tzinfo=THAI)
AGRICULTURE = "agency@TH-52-A1"
GOVERNOR = "governor@TH-52"
STRATEGY = "province_strategy@TH-52"
ANALYST = "นักวิเคราะห์นโยบายและแผนชำนาญการ"
HEAD = "หัวหน้ากลุ่มงานยุทธศาสตร์"


def staff_line(name, position="นักวิชาการเกษตร", unit="สำนักงานเกษตรจังหวัด", **fields):
    title = next((title for title in ("นางสาว", "นาง", "นาย") if name.startswith(title)), None)
    start = fields.pop("start", dt.date(2024, 10, 1))
    known = {"email": None, "end": None, "cells": {}} | fields
    return StaffLine(
        at=RowLocation("บุคลากร", 2),
        title=title,
        name=name.removeprefix(title or ""),
        position=position,
        unit=unit,
        start=start,
        **known,
    )


def staff_list_of(*lines):
    return StaffList(
        [replace(staff_row, at=RowLocation("บุคลากร", number)) for number, staff_row in enumerate(lines, 2)], []
    )


def register(people=(), terms=(), offices=()):
    known_offices = [
        KnownOffice(LAMPANG, UnitKind.PROVINCE, "จังหวัดลำปาง"),
        KnownOffice("TH-52-A1", UnitKind.AGENCY, "สำนักงานเกษตรจังหวัดลำปาง"),
        KnownOffice("TH-52-A2", UnitKind.AGENCY, "สำนักงานประมงจังหวัดลำปาง"),
        *offices,
    ]
    return RegisterSnapshot(
        LAMPANG, NOW, {office.code: office for office in known_offices}, {person.id: person for person in people}, terms
    )


def proposed(*lines, known=None, may=lambda _position: True, **choice):
    return propose(staff_list_of(*lines), known or register(), StaffImportChoices(**choice), may_staff=may)


def known_term(key, person, position=AGRICULTURE, *, start=SINCE, end=None, title="นักวิชาการเกษตร", was_ended=False):
    return KnownTerm(key, person, position, start, end, title, was_ended)


def states(proposal):
    return [proposal.states[number] for number in range(len(proposal.lines))]


def open_question_of(proposal, kind):
    (question,) = [candidate for candidate in proposal.questions if candidate.asked is kind and not candidate.answer]
    return question
