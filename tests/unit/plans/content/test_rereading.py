"""A file that is read after a similar one gives the same result as when it is read alone."""

from __future__ import annotations

from dataclasses import replace

from saanphaen.workflows.plans.content.checks.findings import list_open_findings
from saanphaen.workflows.plans.content.objects.kinds import Activity
from saanphaen.workflows.plans.content.objects.rows import content_from_file, file_of_items, read_file
from tests.benchmarks.workloads.content_plans import FRAME, objects


def _read(items):
    file = file_of_items(FRAME, items)
    content, alone = content_from_file(file), read_file(file)
    assert list(content.items.values()) == items
    assert (list_open_findings(content), content.money()) == (list_open_findings(alone), alone.money())
    return content


def test_a_change_to_any_object_is_seen_and_the_others_are_reused():
    items = list(objects(3, chapters=1))
    previous = _read(items)
    for at in {type(item.body): at for at, item in enumerate(items)}.values():
        body = items[at].body
        items[at] = replace(
            items[at], body=replace(body, money=()) if isinstance(body, Activity) else replace(body, name=" ")
        )
        content = _read(items)
        assert [uid for uid, item in content.items.items() if item is not previous.items[uid]] == [items[at].uid]
        previous = content


def test_moved_and_removed_objects_are_seen():
    *others, second_last, last = objects(10, chapters=1)
    for end in ([second_last, last], [last, second_last], [last]):
        _read([*others, *end])
