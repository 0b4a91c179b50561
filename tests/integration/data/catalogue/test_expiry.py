"""A value expires when the next one is overdue, and a late value is accepted and marked."""

import datetime as dt

from saanphaen.workflows.data.expiry import is_expired
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.observations import ObservationOrigin
from saanphaen.workflows.data.states import Channel
from tests.support.data.catalogue import NOW, record_values


def test_the_next_period_follows_the_kind_and_the_usual_gap(data):
    for periods, fiscal, following, expected in [
        ("2022", False, "2023", "2024-06-28"),
        ("2022", True, "2023", "2024-03-28"),
        ("2006 2007 2009 2011 2013 2015", False, "2017", "2018-06-29"),
        ("2018 2019 2020 2022", False, "2023", "2024-06-28"),
        ("2022-Q4", True, "2023-Q1", "2023-03-01"),
        ("2022 2023-01", False, "2023-02", "2023-04-14"),
    ]:
        values = dict.fromkeys(periods.split(), 1)
        series = record_values(data.session, values, name=f"{periods} {fiscal}", fiscal=fiscal)
        measure = data.session.get(Measure, series.measure_id)
        assert (measure.next_period, measure.expected_on.isoformat()) == (following, expected)


def test_a_value_expires_after_the_grace_period_unless_collection_has_ended(data):
    data.record({"2022": 1, "2023": None})
    data.record({"2023": 1}, area="TH-50")
    data.edit(delay_days=10, grace_days=5, reference_only=False)

    assert [is_expired(data.measure, dt.date(2024, 1, day)) for day in (15, 16)] == [False, True]
    assert data.edit(every=5).next_period == "2027"
    assert data.edit(discontinued=True).expires_on is None


def test_answers_without_a_number_move_the_expected_day(data):
    data.record({"2021": 1})
    data.record({"2022": None}, missing="not_collected")
    assert data.measure.next_period == "2023"

    data.record({"2023": None}, missing="expected", expected_on=dt.date(2024, 11, 1))

    assert (data.measure.latest_period, data.measure.expires_on) == ("2021", dt.date(2024, 12, 1))
    assert data.outcomes({"2023": None}, missing="expected", expected_on=dt.date(2024, 11, 1)) == ["unchanged"]


def test_late_values_are_accepted_and_marked_but_loading_old_years_is_not_late(data):
    data.record({"2021": 1})
    data.edit(reference_only=False)
    data.record({"2022": 1})
    data.record({"2023": 1}, now=NOW.replace(month=12))
    record_values(data.session, {"2024": 1}, origin=ObservationOrigin(Channel.REQUEST, due_on=dt.date(2024, 2, 29)))

    assert [one.late for one in data.versions] == [False, False, True, True]
