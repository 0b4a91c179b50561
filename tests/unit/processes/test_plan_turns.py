"""Requests about the tasks of plans take turns in a web process."""

import threading
import time
from types import SimpleNamespace

from saanphaen.web.processes.tasks import plan_turns
from saanphaen.web.processes.tasks.plan_turns import plan_turn

TASK = SimpleNamespace(business_key="FY2571-NEW/TH-52")


def join_line(work):
    def request():
        with plan_turn(TASK):
            work()

    length = len(plan_turns._line)
    thread = threading.Thread(target=request)
    thread.start()
    while len(plan_turns._line) == length:
        time.sleep(0.001)
    return thread


def test_a_slow_request_loses_its_turn_only_to_the_next_one(monkeypatch):
    monkeypatch.setattr(plan_turns, "_LONGEST_TURN_SECONDS", 600)
    served, may_end, has_begun = [], threading.Event(), threading.Event()

    def second():
        has_begun.set()
        may_end.wait()
        served.append("second")

    with plan_turn(TASK):
        threads = [join_line(second), join_line(lambda: served.append("third"))]
        assert not has_begun.is_set()

        monkeypatch.setattr(plan_turns, "_LONGEST_TURN_SECONDS", 0)
        with plan_turns._changed:  # The others cannot wait again before the limit is long again.
            plan_turns._wait_for_end_of_turn(plan_turns._line[0])
            monkeypatch.setattr(plan_turns, "_LONGEST_TURN_SECONDS", 600)
        has_begun.wait()
        assert served == []

        may_end.set()
        for thread in threads:
            thread.join()

    assert served == ["second", "third"]
    assert plan_turns._line == []
