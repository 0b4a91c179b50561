"""Expired measures become one task for each office, which asks for the periods that they lack."""

import pytest

from saanphaen.engine import SYSTEM
from saanphaen.workflows.data.measures import MeasureDescription, add_measure
from saanphaen.workflows.notifications import models as notifications
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.plans.data_requests import grid
from saanphaen.workflows.plans.data_requests.models import DataRequest
from tests.support.data.catalogue import record_values
from tests.support.plans.data_requests import PLANNER, UNIT, Province, texts_at_xpath
from tests.support.product import Product


@pytest.fixture
def province(database_url, tmp_path):
    product = Product(database_url, tmp_path / "files")
    yield Province(product)
    product.close()


def asked(province):
    return {row["series"]: row["periods"] for row in province.rows(DataRequest.id, DataRequest.rows)[-1][1]}


def test_one_task_follows_the_expired_measures_and_closes_itself(province):
    (task,) = province.fill().expiry_tasks()
    assert task.candidate_groups == (province.agency,)
    province.add("ขยะ", {"2020": 7}, owner=province.office)
    province.add("ผลผลิตข้าว", {"2025": 51})
    assert [one.id for one in province.expiry_tasks()] == [task.id]
    assert list(asked(province)) == [1, 3]

    province.add("ผลผลิตลำไย", {"2025": 1100})
    province.edit(3, discontinued=True)
    assert province.expiry_tasks() == []
    assert province.engine.task(task.id).state == "cancelled"


def test_a_suspended_task_does_not_hold_up_other_offices(province):
    (task,) = province.fill().expiry_tasks()
    with province.engine.unit_of_work() as uow:
        uow.instances.suspend(task.instance_id, reason="ตรวจสอบ")
    province.add("ขยะ", {"2019": 7}, owner=province.office)
    province.add("น้ำเสีย", {"2020": 7})
    province.expiry_tasks()
    assert province.rows(DataRequest.id, DataRequest.measure_ids) == [(1, [1, 2, 3]), (2, [4])]


def test_an_overdue_task_is_escalated(province):
    (task,) = province.fill().expiry_tasks()
    assert (task.due_at - task.created_at).days >= 15
    assert len(province.expiry_tasks(after_days=60)) == 1
    assert ("overdue_below",) in province.rows(notifications.Notification.kind)


def test_the_planner_stands_in_for_a_new_owner_without_people(province):
    province.fill().expiry_tasks()
    with province.engine.unit_of_work() as uow:
        office = add_office(uow.session, UNIT, kind=UnitKind.AGENCY, name_th="สำนักงานที่ยังไม่มีผู้ใช้").code
    province.edit(1, owner=office)
    province.edit(2, owner=office)
    (task,) = province.expiry_tasks()
    assert task.candidate_groups == (PLANNER,)
    province.answer(task, rest="unchanged")
    assert province.numbers(2)["2025"] == 50
    assert province.expiry_tasks(after_days=40) == []


@pytest.mark.parametrize(("answer", "quiet_days"), [("expected on {day}", 50 + 30), ("", 30), ("-", 180)])
def test_an_answer_without_numbers_postpones_the_next_task(province, answer, quiet_days):
    (task,) = province.fill().expiry_tasks()
    province.answer(task, rest=answer.format(day=province.product.day(50)))
    assert province.expiry_tasks(after_days=quiet_days) == []
    assert len(province.expiry_tasks(after_days=1)) == 1


def test_a_plans_request_replaces_the_task_until_the_collection_closes(province):
    province.start()
    assert len(province.fill().expiry_tasks()) == 1
    province.ask()
    assert province.expiry_tasks() == []
    province.product.act(province.key, "close_collection", {})
    assert len(province.expiry_tasks(after_days=8)) == 1


def test_the_grid_follows_the_survey_years_and_stays_in_the_province(province):
    for area in (UNIT, "5101", "TH-52", "5201", "TH"):
        province.add("รายได้", {"2017": 1, "2019": 2}, area=area)
    province.add("รายได้", {"2021": None}, missing="not_collected")
    province.expiry_tasks()
    assert asked(province) == {1: ["2023", "2025"], 2: ["2021", "2023", "2025"]}


def test_a_large_grid_keeps_every_measure_and_the_recent_periods(province, monkeypatch):
    monkeypatch.setattr(grid, "MAX_ROWS", 2)
    monkeypatch.setattr(grid, "MAX_CELLS", 3)
    province.fill().add("ผลผลิตลำไย", {"2023": 1}, area="5101")
    province.expiry_tasks()
    assert asked(province) == {1: ["2025"], 2: ["2025"]}
    assert province.rows(DataRequest.omitted) == [(4,)]


def test_a_measure_without_values_gets_its_first_one(province):
    province.start()
    with province.engine.unit_of_work() as uow:
        new = MeasureDescription("ฝาย", "แห่ง", owner=province.office, period_kind="fiscal_year")
        add_measure(uow.session, UNIT, new, actor=SYSTEM, now=uow.now)
    province.answer(province.ask(), rest="12 แห่ง")
    assert list(province.numbers(1).values()) == [12]


def test_an_unknown_place_in_a_table_of_provinces_is_not_requested(province):
    for where in ({"area": "TH-51"}, {"area": "TH-52"}, {"area": "", "place": "มหานครกรุงเทพ"}):
        province.add("รายได้", {"2023": 5}, **where)
    province.add("ปริมาณน้ำ", {"2023": 5}, area="", place="อ่างเก็บน้ำ")
    (task,) = province.expiry_tasks()
    page = province.browser(task.candidate_groups[0]).get(f"/tasks/{task.id}").text
    assert [f"S{one}:2025" in page for one in (1, 2, 3, 4)] == [True, False, False, True]


def test_a_province_is_never_asked_for_national_figures(province):
    province.add("คนจน", {"2023": 5}, owner=province.office, area="TH")
    assert province.expiry_tasks() == []
    assert province.preselected() == {}


@pytest.mark.both_databases
def test_imported_history_has_a_task_only_while_it_is_maintained(province):
    with province.engine.unit_of_work() as uow:
        measure_id = record_values(uow.session, {"2020": 5}, catalogue=UNIT, now=uow.now).measure_id
    assert province.expiry_tasks() == []
    province.edit(measure_id, reference_only=False)
    assert len(province.expiry_tasks()) == 1
    province.edit(measure_id, reference_only=True)
    assert province.expiry_tasks() == []


def test_missing_months_are_requested_or_named_to_both_sides(province):
    province.add("รายได้", {"2022-05": 4, "2022-06": 5}, owner=province.office)
    province.add("ขยะ", {"2015-05": 4, "2015-06": 5}, owner=province.office)
    (task,) = province.expiry_tasks()
    recent, old = asked(province).values()
    ((request_id, omitted),) = province.rows(DataRequest.id, DataRequest.omitted)

    assert recent[0] == "2022-07"
    assert len(old) + omitted == len(recent) + 7 * 12
    for position, page in ((province.agency, f"/tasks/{task.id}"), (PLANNER, f"/data/requests/{request_id}")):
        (note,) = texts_at_xpath(province.browser(position).get(page), "//*[@data-omitted]")
        assert "ก.ค. 2558" in note


def test_the_grid_follows_how_often_a_measure_is_collected(province):
    province.add("ประชากร", {"2022-12": 5})
    province.add("ครัวเรือน", {"2022-05": 5})
    province.add("ผู้บาดเจ็บ", {"2023": 9})
    province.add("ผู้บาดเจ็บ", {"2023-11": 4, "2023-12": 5})
    province.expiry_tasks()
    periods = asked(province)
    assert (periods[1], len(periods[2]), periods[3]) == (["2023-12", "2024-12", "2025-12"], 3, ["2024", "2025"])
    assert {"2025-11", "2025-12"} < set(periods[4])
