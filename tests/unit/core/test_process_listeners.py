"""A listener that names its processes receives only their events."""

from __future__ import annotations

import datetime as dt

from saanphaen.engine import events
from saanphaen.workflows.core.process_listeners import dispatch_by_process, for_processes

NOW = dt.datetime(2026, 2, 3, tzinfo=dt.UTC)


def test_events_reach_the_listeners_of_their_process_in_order() -> None:
    heard = []
    dispatch = dispatch_by_process(
        for_processes("a", "b", "a")(lambda _session, event, _now: heard.append(("first", event.process_id))),
        for_processes("b")(lambda _session, event, _now: heard.append(("second", event.process_id))),
    )

    for process_id in "abc":
        facts = {"at": NOW, "actor": "system", "process_id": process_id, "version": 1}
        dispatch(None, events.DefinitionDeployed(**facts, definition_id=1), NOW)
        dispatch(None, events.InstanceStarted(**facts, instance_id="1", business_key=None), NOW)

    assert heard == [("first", "a"), ("first", "b"), ("second", "b")]
