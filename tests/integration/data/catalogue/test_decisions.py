"""Sources that disagree both stay until the owner chooses, and an undo appends versions."""

import pytest

from saanphaen.engine import SYSTEM
from saanphaen.workflows.data.decisions import VersionChoice, choose_versions, open_disagreements, undo_batches
from saanphaen.workflows.data.errors import DataChanged
from saanphaen.workflows.data.models import Batch
from tests.support.data.catalogue import NOW


def pick(data, version, seen=None):
    choice = VersionChoice(data.series.id, "2022", version, seen)
    choose_versions(data.session, data.measure.id, [choice], actor=SYSTEM, now=NOW, note="full count")


def is_open(data):
    return open_disagreements(data.session, data.measure.id) == [(data.series.id, "2022")]


def revert(data, changes):
    return undo_batches(data.session, changes.batch_ids, actor=SYSTEM, now=NOW)


def test_both_sources_stay_the_owner_chooses_and_the_choice_is_recorded(data):
    data.record({"2022": 10}, "A")
    assert data.outcomes({"2022": 12}, "B") == ["disagrees"]
    assert (data.numbers, is_open(data)) == ({"2022": 10}, True)

    pick(data, 2)

    assert data.outcomes({"2022": 10}, "A") == data.outcomes({"2022": 12}, "B") == ["unchanged"]
    assert (data.numbers, is_open(data)) == ({"2022": 12}, False)
    assert [one.number for one in data.versions] == [10, 12, 12]
    assert data.session.get(Batch, data.versions[-1].batch_id).source == "B"
    assert data.session.get(Batch, data.versions[-1].decision_id).note == "full count"
    pick(data, 1)
    assert data.numbers == {"2022": 10}


def test_a_new_number_reopens_the_choice_and_agreement_closes_it(data):
    data.record({"2022": 10}, "A")
    data.record({"2022": 12}, "B")
    pick(data, 1)
    data.record({"2022": 13}, "B")

    assert is_open(data)
    with pytest.raises(DataChanged):
        pick(data, 3, seen=3)
    data.record({"2022": 10}, "B")
    assert not is_open(data)


def test_an_unnamed_source_is_never_a_second_source(data):
    assert [
        data.outcomes({"2022": number}, source)[0] for number, source in [(1, ""), (1, "A"), (1, "B"), (2, "")]
    ] == [
        "new",
        "revised",
        "unchanged",
        "revised",
    ]


@pytest.mark.both_databases
def test_undo_restores_earlier_numbers_and_keeps_later_ones(data):
    data.record({"2020": 1, "2021": 1})
    second = data.record({"2020": 2, "2021": 2, "2022": 2})
    third = data.record({"2021": 3})

    assert (revert(data, second), revert(data, second)) == (2, 0)
    assert (data.numbers, data.measure.latest_period) == ({"2020": 1, "2021": 3}, "2021")
    revert(data, third)
    assert data.numbers == {"2020": 1, "2021": 1}


def test_undo_archives_an_emptied_measure_and_a_new_import_restores_it(data):
    revert(data, data.record({"2022": 1}))
    assert (data.numbers, data.measure.archived_at, data.measure.expires_on) == ({}, NOW, None)

    assert (data.outcomes({"2022": 1}), data.measure.archived_at) == (["new"], None)


@pytest.mark.parametrize(("undone", "left"), [("A", 12), ("B", 10)])
def test_undoing_one_source_leaves_the_other(data, undone, left):
    changes = {"A": data.record({"2022": 10}, "A"), "B": data.record({"2022": 12}, "B")}

    revert(data, changes[undone])

    assert (data.numbers, is_open(data)) == ({"2022": left}, False)
