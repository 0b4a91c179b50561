"""Lists the public text of a content object as labelled lines, and compares them between editions.

A content object is a part of a plan, such as a project or an indicator. The comparison shows how opinions changed the
plan between the edition that was consulted on and the edition that the answers promised.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from difflib import SequenceMatcher
from itertools import zip_longest
from typing import Final, NamedTuple

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import format_thai_baht
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.participation.opinions.public_queries import format_places, passages_of
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Issue, Need, Project
from saanphaen.workflows.plans.content.objects.tree import Content

BASELINE_LABEL: Final = "ค่าฐาน"
_PARAGRAPH: Final = "ข้อความ"
_MIN_SIMILARITY: Final = 0.8  # A new line that is this similar to a removed line counts as restoring it.

LinesByLabel = Mapping[str, Sequence[str]]


class ChangedLine(NamedTuple):
    """The old and the new text of a line. `was` is empty for an added line, and `now` for a removed line."""

    label: str
    was: str
    now: str


def changed_lines(old: Content | None, new: Content | None, uid: str) -> list[ChangedLine]:
    """Return the changed lines of an object, including the parts of a project.

    Differences in spacing, or between Thai and Arabic digits, are ignored.
    """
    return diff_lines(public_lines_of(old, uid), public_lines_of(new, uid))


def diff_lines(old: LinesByLabel, new: LinesByLabel) -> list[ChangedLine]:
    """Return the lines that differ between two versions of an object."""
    changes = []
    for label in {**new, **old}:
        before = old.get(label, [])
        after = new.get(label, [])
        old_texts = [_normalised(text) for text in before]
        new_texts = [_normalised(text) for text in after]
        for tag, start, end, to_start, to_end in SequenceMatcher(None, old_texts, new_texts).get_opcodes():
            if tag != "equal":
                changes += [
                    ChangedLine(label, *pair)
                    for pair in zip_longest(before[start:end], after[to_start:to_end], fillvalue="")
                ]
    return changes


def lost_lines(consulted: LinesByLabel, promised: LinesByLabel, later: LinesByLabel) -> list[ChangedLine]:
    """Return the changes from `promised` to `later` that undo or alter a change from `consulted` to `promised`."""
    promises = diff_lines(consulted, promised)

    def added_occurrences(label: str, text: str) -> int:
        """Return how many more times a line occurs in `later` than in `promised`."""
        promised_count, later_count = (
            [*map(_normalised, lines.get(label, ()))].count(_normalised(text)) for lines in (promised, later)
        )
        return later_count - promised_count

    def undoes(change: ChangedLine, promise: ChangedLine) -> bool:
        """Return whether a change removes the promised text or restores the text that the promise removed."""
        if (
            promise.now
            and _normalised(change.was) == _normalised(promise.now)
            and added_occurrences(change.label, change.was) < 0
        ):
            return True
        if not (promise.was and change.now) or added_occurrences(change.label, change.now) <= 0:
            return False
        if promise.now or change.was:
            return _normalised(change.now) == _normalised(promise.was)
        return change.label not in promised or SequenceMatcher(None, promise.was, change.now).ratio() >= _MIN_SIMILARITY

    changes = diff_lines(promised, later)
    return [
        change
        for change in changes
        if any(undoes(change, promise) for promise in promises if promise.label == change.label)
    ]


def money_line(year: int, satang: int) -> ChangedLine:
    """Return the line for a project's budget in one year."""
    return ChangedLine(f"งบประมาณปี {to_buddhist_year(year)}", "", format_thai_baht(satang) if satang else "")


def public_lines_of(content: Content | None, uid: str) -> LinesByLabel:
    """Return the public lines of an object by label. An object that is absent has none."""
    if content is None or uid not in content.items:
        return {}
    body = content.items[uid].body
    labelled_texts = [
        ("ชื่อ", body.display_name),
        *_labelled_fields(body),
        *((_PARAGRAPH, text) for text in passages_of(body)),
    ]
    if isinstance(body, Project | Activity):
        years = (money_line(year, satang) for year, satang in content.money(uid).items())
        labelled_texts += [(line.label, line.now) for line in years if line.now] or [("งบประมาณ", "ยังไม่ได้ตั้งงบประมาณ")]
        for part in content.subtree(uid)[1:]:
            facts = (f"{label} {text}" for label, text in _labelled_fields(part.body) if text)
            satang = sum(content.money(part.uid).values())
            description = " · ".join(
                filter(None, [part.body.display_name, *facts, format_thai_baht(satang) if satang else ""])
            )
            labelled_texts.append(("กิจกรรม" if isinstance(part.body, Activity) else "ตัวชี้วัด", description))
    lines: dict[str, list[str]] = {}
    for label, text in labelled_texts:
        if text.strip():
            lines.setdefault(label, []).append(tidy(text))
    return lines


def _normalised(text: str) -> str:
    return canonical(text).replace(" ", "")


def _labelled_fields(body: Body) -> Iterator[tuple[str, str]]:
    if isinstance(body, Issue | Project):
        yield "วัตถุประสงค์", body.objectives
    if isinstance(body, Project):
        yield from (("เหตุผล", body.reason), ("ผลผลิต", body.output), ("ผลลัพธ์", body.outcome))
        yield "กลุ่มเป้าหมาย", body.target_group
        yield (
            "ปีที่ดำเนินการ",
            "–".join(str(to_buddhist_year(year)) for year in dict.fromkeys((body.first_year, body.last_year)) if year),
        )
    if isinstance(body, Project | Activity):
        yield "พื้นที่", format_places(body.places)
        yield "หน่วยงาน", ", ".join(party.name for party in body.parties if party.name)
    elif isinstance(body, Need):
        yield "พื้นที่", format_places([body.place] if body.place else [])
        yield "ลำดับความเร่งด่วน", str(body.urgency or "")
    elif isinstance(body, Indicator):
        yield from (("หน่วยวัด", body.unit), ("วิธีคำนวณ", body.formula), ("แหล่งข้อมูล", body.source))
        yield BASELINE_LABEL, format_trimmed(body.baseline.value) if body.baseline else ""
        for yearly_value in body.values:
            if yearly_value.target is not None:
                yield f"ค่าเป้าหมายปี {to_buddhist_year(yearly_value.year)}", format_trimmed(yearly_value.target)
