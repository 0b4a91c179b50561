"""Values are exact, only ever appended, and checked before they are stored."""

import datetime as dt
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from threading import Barrier

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import SYSTEM, Actor, NotAuthorized
from saanphaen.workflows.data import errors
from saanphaen.workflows.data.measures import recent_changes
from saanphaen.workflows.data.models import Batch, Series
from saanphaen.workflows.data.observations import ObservationOrigin
from saanphaen.workflows.data.recording import compare, preview, record
from saanphaen.workflows.data.series_breaks import comparable
from saanphaen.workflows.data.states import Channel
from tests.support.data.catalogue import NAME, NOW, UNIT, Catalogue, current_numbers, observations, record_values


def test_a_repeated_import_changes_nothing_and_a_revision_is_a_new_version(data):
    assert data.outcomes({"2021": 10, "2022": 11}) == ["new", "new"]
    assert data.record({"2021": "10.00", "2022": 11}, name=" จำนวน นักท่องเที่ยว\u200b").batch_ids == []
    assert data.outcomes({"2021": 10, "2022": 12}) == ["unchanged", "revised"]
    assert data.outcomes({"2022": 12}, status="estimate") == ["revised"]

    assert data.numbers == {"2021": 10, "2022": 12}
    assert [(one.version, one.number) for one in data.versions] == [(1, 10), (1, 11), (2, 12), (3, 12)]


def test_a_preview_writes_nothing_and_predicts_the_result(data):
    rows = observations({"2021": 1}) + observations({"2021": 2}, area="5201", source="กรมการปกครอง")
    seen = preview(data.session, "TH-52", rows, ObservationOrigin(Channel.IMPORT), actor=SYSTEM, now=NOW)

    assert (data.measure, seen.new_measures, seen.new_series) == (None, [(NAME, UNIT)], 2)
    assert data.record(rows, "").items == seen.items
    assert [data.session.get(Batch, one.batch_id).source for one in data.versions] == ["", "กรมการปกครอง"]


@pytest.mark.parametrize(
    ("meanwhile", "outcomes"), [({}, ["revised", "new"]), ({"2022": 11}, ["revised", "unchanged"])]
)
def test_an_earlier_comparison_is_used_only_while_the_catalogue_is_unchanged(data, meanwhile, outcomes):
    data.record({"2021": 9})
    arguments = (data.session, "TH-52", observations({"2021": 10, "2022": 11}), ObservationOrigin(Channel.IMPORT))
    compared = compare(*arguments, actor=SYSTEM, now=NOW)
    data.record(meanwhile, "")

    changes = record(*arguments, actor=SYSTEM, now=NOW, compared=compared)

    assert [item.outcome for item in changes.items] == outcomes
    assert (changes is compared.comparison.changes) == (not meanwhile)
    assert data.numbers == {"2021": 10, "2022": 11}


def test_an_earlier_comparison_gives_no_permission(data):
    arguments = (data.session, "TH-52", observations({"2021": 10}), ObservationOrigin(Channel.IMPORT))
    compared = compare(*arguments, actor=SYSTEM, now=NOW)

    with pytest.raises(NotAuthorized):
        record(*arguments, actor=Actor("stranger"), now=NOW, compared=compared)


def test_an_earlier_comparison_survives_a_rolled_back_attempt(data):
    arguments = (data.session, "TH-52", observations({"2021": 10}), ObservationOrigin(Channel.IMPORT))
    compared = compare(*arguments, actor=SYSTEM, now=NOW)
    attempt = data.session.begin_nested()
    record(*arguments, actor=SYSTEM, now=NOW, compared=compared)
    attempt.rollback()

    record(*arguments, actor=SYSTEM, now=NOW, compared=compared)

    assert data.numbers == {"2021": 10}


def test_every_digit_is_kept(data):
    values = {"2020": "0.1", "2021": "-12345678901234567890.123456789012345678901234567891", "2022": "1E+3"}
    data.record(values)

    assert data.numbers == {period: Decimal(number) for period, number in values.items()}


def test_no_data_is_not_zero_and_only_a_person_can_replace_a_number_with_it(data):
    data.record({"2021": 0, "2022": None})

    assert data.outcomes({"2021": None, "2022": None}) == ["kept", "unchanged"]
    assert (data.numbers, data.series.latest_period) == ({"2021": 0, "2022": None}, "2021")
    assert data.outcomes({"2021": None}, channel=Channel.MANUAL) == ["revised"]
    assert data.series.latest_period is None


def test_a_period_stated_twice_counts_once_however_often_it_is_imported(data):
    rows = [row for number in (None, 5, 6, 5) for row in observations({"2022": number})]

    assert data.outcomes(rows) == ["new", "new", "duplicate", "unchanged"]
    assert (data.record(rows).written_count, data.numbers) == (0, {"2022": 5})


def test_a_correction_survives_the_same_file_but_not_a_revised_one(data):
    data.record({"2022": 10})
    data.record({"2022": 11}, channel=Channel.MANUAL)

    assert (data.outcomes({"2022": 10}), data.numbers) == (["unchanged"], {"2022": 11})
    assert (data.outcomes({"2022": 12}), data.numbers) == (["revised"], {"2022": 12})


def test_kinds_of_periods_and_places_have_their_own_series_but_the_order_of_dimensions_does_not_matter(data):
    data.record({"2022": 1, "2022-Q4": 1, "2022-12": 1})
    assert data.record({"2022": 1, "2022-Q4": 1, "2022-12": 1}, fiscal=True).new_series == 2
    for district in ("5201", "5202"):
        assert data.record({"2022": 1}, area="", place="อบต.บ้านใหม่", within=district).new_series == 1
    assert data.record({"2022": 1}, dimensions={"เพศ": "ชาย", "อายุ": "60"}).new_series == 1
    assert data.record({"2022": 1}, dimensions={"อายุ": "๖๐", "เพศ": "ชาย"}).new_series == 0


def test_a_slip_of_more_than_tenfold_is_asked_and_not_refused(data):
    data.record({"2021": 12})
    for slip in ({"2022": "0.12"}, {"2022": 12_000_000}, {"2021": 121}, {"2020": 1}):
        with pytest.raises(errors.UnconfirmedJump):
            data.record(slip)

    assert data.record({"2022": 120, "2023": 0}).jumps == []
    assert [one.jump_from for one in data.record({"2024": 5000}, confirmed=True).jumps] == [120]
    assert data.numbers == {"2021": 12, "2022": 120, "2023": 0, "2024": 5000}


def test_a_period_that_does_not_fit_is_refused_with_the_nearest_one(data):
    for stored, fiscal, given, nearest in [
        ("2021", False, "2022-11", "2022"),
        ("2021", True, "2022-11", "2023"),
        ("2021-Q1", True, "2022-11-05", "2023-Q1"),
        ("2021-01", False, "2022-Q2", "2022-06"),
    ]:
        series = record_values(data.session, {stored: 1}, fiscal=fiscal)
        with pytest.raises(errors.PeriodMismatch) as refused:
            data.record({given: 1}, series_id=series.id)
        assert refused.value.facts["nearest"] == nearest


def test_invalid_input_is_refused_before_anything_is_written(data):
    for error, values, fields in [
        *((errors.InvalidNumber, {"2022": bad}, {}) for bad in ("NaN", "Infinity", "1E+999999", "1E-999999")),
        *((errors.InvalidPeriod, {bad: 1}, {}) for bad in ("2565", "2022-13", "2022-02-30", "unknown", "")),
        (errors.UnknownArea, {"2022": 1}, {"area": "TH-99"}),
        (errors.InvalidField, {"2022": 1}, {"name": " "}),
        (errors.InvalidField, {"2022": 1}, {"status": "guess"}),
        (errors.InvalidField, {"2022": None}, {"missing": "expected"}),
    ]:
        with pytest.raises(error):
            data.record(observations({"2020": 1}) + observations(values, **fields))

    assert data.measure is None


def test_zeros_before_a_province_existed_are_no_data(data):
    values = {"2009": 0, "2011": 0, "2013": 24_000, "2015": 0}

    assert data.record(values, area="TH-38").zeros_before_area == 2
    assert data.numbers == {"2009": None, "2011": None, "2013": 24_000, "2015": 0}
    assert current_numbers(data.session, record_values(data.session, values, area="TH-43").id) == values


def test_nothing_compares_across_a_split_or_a_change_of_method(data):
    for area, year in {"TH-43": 2011, "TH-25": 1993, "TH-34": 1993, "TH-41": 1993}.items():
        series = record_values(data.session, {str(year): 1}, area=area)
        pairs = [(str(year + one), str(year + other)) for one, other in ((-2, -1), (1, -1), (0, 1), (1, 2))]
        assert [comparable(data.measure, series, *pair) for pair in pairs] == [True, False, False, True]
    lampang = record_values(data.session, {"2020": 1})
    assert comparable(data.measure, lampang, "1990", "2020")

    data.edit(method_since=dt.date(2020, 1, 1))

    assert not comparable(data.measure, lampang, "2019", "2020")
    assert comparable(data.measure, lampang, "2020", "2021")


def test_an_import_finds_a_renamed_measure_and_the_renaming_is_logged(data):
    data.record({"2022": 1})
    data.record({"2022": 1}, name="โรงแรม")
    data.edit(name="ผู้มาเยือน", unit="ราย")

    assert data.outcomes({"2022": 1}) == data.outcomes({"2022": 1}, name="ผู้มาเยือน", unit="ราย") == ["unchanged"]
    log = [(one.field, one.before, one.after) for one in recent_changes(data.session, data.measure.id)]
    assert log == [("unit", UNIT, "ราย"), ("name", NAME, "ผู้มาเยือน"), ("created", "", NAME)]
    with pytest.raises(errors.MeasureExists):
        data.edit(name="โรงแรม", unit=UNIT)


@pytest.mark.both_databases
def test_the_database_refuses_to_rewrite_history(driver):
    with driver.engine.unit_of_work() as uow:
        record_values(uow.session, {"2022": 1})

    for statement in [
        "UPDATE data_value SET number = '2'",
        "UPDATE data_batch SET source = ''",
        "UPDATE data_measure_change SET recorded_by = ''",
        "DELETE FROM data_value",
        "DELETE FROM data_batch",
        "DELETE FROM data_series",
        "DELETE FROM data_measure_change",
    ]:
        with pytest.raises(DBAPIError, match="append-only"), driver.engine.unit_of_work() as uow:
            uow.session.execute(text(statement))


@pytest.mark.both_databases
def test_simultaneous_writers_share_one_series_and_lose_no_version(driver):
    engine, start = driver.engine, Barrier(4)

    def write(number):
        start.wait()
        with engine.unit_of_work() as uow:
            record_values(uow.session, {"2021": 1, "2022": number})

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(write, [2, 3, 4, 5]))

    with engine.unit_of_work() as uow:
        assert len(uow.session.scalars(select(Series)).all()) == 1
        assert sorted(one.number for one in Catalogue(uow.session).versions) == [1, 2, 3, 4, 5]


@pytest.mark.parametrize(("first", "second"), [("กรม ก", "กรม ก"), ("", ""), ("", "กรม ก"), ("กรม ก", "")])
def test_an_earlier_file_restores_its_number_whether_or_not_it_names_the_source(data, first, second):
    for number, source in ((10, first), (11, second), (10, first), (10, first)):
        data.record({"2022": number}, source)
        assert data.numbers == {"2022": number}
    assert len(data.versions) == 3


def test_a_later_edition_of_a_source_revises_its_number(data):
    editions = ("", "ข้อมูล ณ วันที่ 31 ธ.ค. 66", "(ณ มีนาคม 2567)", "ปี พ.ศ. ๒๕๖๗", "(ฉบับปรับปรุง)", "as of May 2024")
    for number, edition in enumerate(editions, 10):
        data.record({"2022": number}, f"สำนักงานเขต 1 {edition}")
        assert data.numbers == {"2022": number}
    assert data.record({"2022": 15}, "สำนักงานเขต 1, 2568").written_count == 0
    assert data.record({"2022": 15}, "สำนักงานเขต 1, 2568", channel=Channel.MANUAL).written_count == 1
    assert data.record({"2022": 20}, "สำนักงานเขต 2").counts == {"disagrees": 1}
