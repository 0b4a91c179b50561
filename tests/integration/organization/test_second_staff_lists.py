"""The second version of a staff list corrects the register, and adds nobody unasked."""

import datetime as dt
from pathlib import Path
from random import Random

import pytest
from sqlalchemy import select

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.staff_import.answers import lasting_answers
from tests.integration.organization.conftest import CLERK, NOW
from tests.support.imports.list_files import PEOPLE
from tests.support.organization import staff_list_pages as pages
from tests.support.organization.second_versions import CELLS, Importer, added_unasked, changed_line, with_line
from tests.support.organization.staff_lists import staff_line, staff_list_of
from tests.support.speedups.sampling import rounds

SAMPLES = {
    "interface": (Path(__file__).parents[2] / "fixtures/interface/inputs/staff.xlsx").read_bytes,
    "formats": lambda: pages.workbook(*PEOPLE),
    "pages": lambda: pages.workbook(*pages.GOOD, pages.HEAD, pages.SECRETARY, pages.UNCLEAR, *pages.officers(6)),
}


def terms(session):
    rows = session.scalars(select(PositionAppointment).order_by(PositionAppointment.id))
    return [(row.position.partition("@")[0], str(day_of(row.valid_from)), str(last_day(row.valid_to))) for row in rows]


def governor(name, start, end=None):
    return staff_line(name, "ผู้ว่าราชการจังหวัด", "จังหวัด", start=start, end=end)


@pytest.mark.parametrize("sample", SAMPLES)
def test_a_record_with_one_or_two_changed_cells_is_never_added_unasked(session, sample):
    random, staff = Random(sample), read_staff(SAMPLES[sample](), province="TH-55")
    importer = Importer(session, "TH-55", CLERK, NOW)
    first, answers = importer.apply(staff)
    imported = [number for term in first.proposal.terms for number in term.lines]

    for _round in range(rounds(25, 200)):
        number = random.choice(imported)
        line = changed_line(staff.lines[number], random.sample(CELLS, random.choice([1, 2])), random)

        assert not added_unasked(importer.preview(with_line(staff, number, line), lasting_answers(answers))), line


def test_a_handover_moves_earlier_or_later_when_the_list_dates_both_governors(session):
    importer = Importer(session, "TH-52", CLERK, NOW)

    for month in (10, 9, 11):
        start = dt.date(2025, month, 1)
        end = start - dt.timedelta(days=1)
        staff = staff_list_of(governor("นายก้อง ใจดี", dt.date(2023, 10, 1), end), governor("นายวิบูลย์ รักน่าน", start))

        assert importer.apply(staff)[1] == {}
        assert str(end) in [last for _role, _first, last in terms(session)]
        assert ("governor", str(start), "None") in terms(session)
        assert not importer.preview(staff).has_changes


@pytest.mark.parametrize(("start", "end"), [("2025-09-01", "2025-08-31"), ("2025-11-01", "2025-10-31")])
def test_the_predecessor_s_last_day_follows_a_corrected_start_if_the_user_takes_it(session, start, end):
    importer = Importer(session, "TH-52", CLERK, NOW)
    importer.apply(staff_list_of(governor("นายก้อง ใจดี", dt.date(2023, 10, 1))))
    importer.apply(staff_list_of(governor("นายวิบูลย์ รักน่าน", dt.date(2025, 10, 1))))
    staff = staff_list_of(governor("นายวิบูลย์ รักน่าน", dt.date.fromisoformat(start)))

    question = importer.preview(staff).questions[0]
    importer.apply(staff, {question.key: f"take:{start}"})

    assert (question.conflict, question.answer) == ("handover", "")
    assert terms(session) == [("governor", "2023-10-01", end), ("governor", start, "None")]


def test_a_list_corrects_the_last_day_that_an_earlier_list_gave(session):
    importer = Importer(session, "TH-52", CLERK, NOW)

    for end in (None, dt.date(2025, 3, 31), dt.date(2025, 4, 30), dt.date(2025, 9, 30), dt.date(2025, 8, 31)):
        result, _answers = importer.apply(staff_list_of(staff_line("นายก้อง ใจดี", end=end)))

        assert [question.asked for question in result.proposal.questions] in ([], ["office"])
        assert terms(session)[-1][2] == str(end)
