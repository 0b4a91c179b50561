"""A page of an instance's audit log has the right hashes, and its cost does not depend on the log's length."""

from itertools import pairwise

import pytest

from saanphaen.engine import ProcessEngine
from tests.support.engine.bpmn import process


def with_notes(engine, count):
    engine.deploy({"one.bpmn": process("one").start().user_task("work").end().xml()})
    instance = engine.start("one").id
    with engine.unit_of_work() as uow:
        for number in range(count):
            uow.history.attest(instance, "odd" if number % 2 else "even", {}, element_id=None)
    return instance


@pytest.mark.both_databases
def test_a_filtered_page_has_the_hashes_of_the_whole_chain(database_url):
    with ProcessEngine.open(database_url) as engine:
        _other, instance = with_notes(engine, 8), with_notes(engine, 6)
        with engine.reading() as read:
            history = read.history
            whole = history.of_instance(instance)
            assert whole[0].previous_hash == "0" * 64
            assert all(later.previous_hash == earlier.hash for earlier, later in pairwise(whole))
            assert history.latest(instance, limit=2, kinds=("even",)) == [whole[-2], whole[-4]]
            assert history.of_instance(instance, after=whole[-5].seq, kinds=("odd",)) == [whole[-3], whole[-1]]
            assert history.latest_of([instance], kinds=("even",)) == {instance: whole[-2]}


@pytest.mark.parametrize("method", ["latest", "of_instance"])
def test_a_page_of_a_long_history_costs_no_more(sqlite_url, method):
    def instructions(instance):
        steps = []
        with engine.reading() as read:
            connection = read.session.connection().connection.driver_connection
            connection.set_progress_handler(lambda: steps.append(1), 1)
            assert len(getattr(read.history, method)(instance, limit=3, kinds=("odd",))) == 3
            connection.set_progress_handler(None, 0)
        return len(steps)

    with ProcessEngine.open(sqlite_url) as engine:
        short, long = with_notes(engine, 10), with_notes(engine, 400)
        assert 0 < instructions(long) < 2 * instructions(short)
