"""The domain refuses the rows of a file while its reader has a question, whoever calls it."""

from contextlib import closing

import pytest

from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.core.calendar import CalendarChange
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar
from saanphaen.workflows.deadlines.holidays.stored_imports import HolidayReader, load_holidays
from saanphaen.workflows.imports.errors import QuestionsOpen
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.kinds.holidays.reader import open_holidays
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.staff_import import applying as staff
from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices
from saanphaen.workflows.participation.opinions.intake import importing as opinions
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.content.imports import applying as content
from saanphaen.workflows.plans.content.imports.reading import read_list
from saanphaen.workflows.plans.states import OpinionChannel
from tests.support.imports.import_cases import CASES
from tests.support.participation.opinions import ROUND, open_hearing
from tests.support.plans.drafting import LAMPANG


def import_projects(uow, file, choices):
    listed = read_list(file, content.frame_for_list(uow, LAMPANG), choices=choices)
    proposal = content.preview_list_import(uow, LAMPANG, listed)
    content.apply_list_import(uow, LAMPANG, listed, proposal)
    return proposal.items


def import_staff(uow, file, choices):
    listed = read_staff(file, province="TH-52", choices=choices)
    return staff.import_staff_list(
        uow.session, listed, "TH-52", StaffImportChoices(), may_staff=bool, reason="x", actor=uow.actor, now=uow.now
    ).new


def import_opinions(uow, file, choices):
    lines = opinions.import_rows_of(read_opinions(file, choices=choices), OpinionChannel.PAPER)
    return opinions.import_opinions(uow, get_round(uow.session, ROUND), lines)


def import_holidays(uow, file, choices):
    parsed = read_table(uow.session, HolidayReader(find_area, "TH", today=uow.now.date()), open_holidays(file), choices)
    stored = add_import(uow, ImportKind.HOLIDAYS, "", "list.xlsx", parsed)
    change = CalendarChange(add=[line.holiday for line in load_holidays(stored.content).lines])
    return changes.submit(uow, ChangeCalendar(change, "x", import_id=stored.id)).result


@pytest.mark.parametrize("run", [import_projects, import_staff, import_opinions, import_holidays])
def test_rows_are_refused_until_the_question_is_answered(sqlite_url, tmp_path, run):
    file = CASES[run.__name__.removeprefix("import_")].doubtful()
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        with pytest.raises(QuestionsOpen), product.engine.unit_of_work() as uow:
            run(uow, file, {})
        with product.engine.unit_of_work() as uow:
            assert run(uow, file, {"mismatch": "accept"})
