"""Turns a sheet's rows into progress reports. Activities that the sheet omits keep what was last said about them."""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, TypeAlias

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.lists.progress.records import ProgressLine
from workflows.monitoring.progress_sheet.matching import Target, Targets
from workflows.monitoring.progress_sheet.review import Review
from workflows.monitoring.reports.models import Report
from workflows.monitoring.reports.recording import NewReport
from workflows.monitoring.reports.status import COMPLETE, in_force

_Part: TypeAlias = dict[str, Any]
"""Whichever of `percent`, `end` (an ISO date), `note` and `obstacles` are known."""


def reports_of(
    session: Session, year_id: int, review: Review, targets: Targets, matched: Mapping[str, Target]
) -> Iterator[NewReport]:
    """Yield a report for each project about whose work the sheet says something."""
    projects, history = defaultdict(list), defaultdict(list)
    for key, target in matched.items():
        projects[target.project.id].append(key)
    for report in session.scalars(select(Report).where(in_force([year_id])).order_by(Report.as_of, Report.id)):
        history[report.project_id].append(report)
    for project_id, keys in projects.items():
        day, rows = max(map(review.day, keys)), [_weighted(review.lines[key]) for key in keys]
        by_activity = defaultdict(list)
        for key, row in zip(keys, rows, strict=True):
            for activity in matched[key].activities:
                by_activity[str(activity.id)].append(row)
        parts = {key: _combined(some) for key, some in by_activity.items()}
        budgets = {str(key): amount for key, amount in targets.budget(targets.by_key[f"P{project_id}"]).items()}
        known = _known([one for one in history[project_id] if one.as_of <= day], budgets)
        omitted = [(known[key], amount) for key, amount in budgets.items() if amount and key not in parts]
        if whole := _whole(rows, omitted, is_repeated=all(known[key] == one for key, one in parts.items())):
            percent = int(whole["percent"]) if "percent" in whole else None
            end = dt.date.fromisoformat(whole["end"]) if "end" in whole else None
            yield NewReport(
                project_id, day, percent, end, whole.get("note"), obstacles=whole.get("obstacles"), parts=parts
            )


def _whole(rows: Sequence[tuple[_Part, int]], omitted: Sequence[tuple[_Part, int]], *, is_repeated: bool) -> _Part:
    """Return the project's new values. Finished rows say nothing about when the omitted work will end."""
    stated = _combined(rows)
    if omitted and stated.get("percent") == COMPLETE:
        if is_repeated:
            return {}
        if "end" not in _combined(omitted):
            stated.pop("end", None)
    return {name: value for name, value in _combined([*rows, *omitted]).items() if name in stated}


def _part(percent: float | None, end: dt.date | str | None, note: str | None, obstacles: str | None = None) -> _Part:
    values = {"percent": percent, "end": str(end) if end else None, "note": note or None, "obstacles": obstacles}
    return {name: value for name, value in values.items() if value is not None}


def _weighted(line: ProgressLine) -> tuple[_Part, int]:
    end, note = line.expected_end.last if line.expected_end else None, line.note if line.remark is None else line.remark
    return _part(line.progress, end, note, line.obstacles), line.allotted or 1


def _combined(parts: Sequence[tuple[_Part, int]]) -> _Part:
    """Return the latest end, all notes, and the progress weighted by budget if every part states one."""
    percent = None
    if all("percent" in one for one, _ in parts):
        done = sum(round(one["percent"] * 100) * weight for one, weight in parts)
        percent = done // sum(weight for _, weight in parts) / 100
    return _part(
        percent, max(one.get("end", "") for one, _ in parts), _joined(parts, "note"), _joined(parts, "obstacles")
    )


def _joined(parts: Sequence[tuple[_Part, int]], name: str) -> str | None:
    texts = dict.fromkeys(text for one, _ in parts if name in one for text in one[name].split("; "))
    return "; ".join(filter(None, texts))[:2000] if texts else None


def _known(reports: Sequence[Report], activities: Collection[str]) -> dict[str, _Part]:
    """Return what was last said about each activity. A new end of the whole project applies to all of them."""
    known: dict[str, _Part] = {key: {} for key in activities}
    end = None
    for report in reports:
        stored = json.loads(report.parts or "{}")
        for key, part in known.items():
            if report.parts is None:
                part.update(_part(None, None if report.expected_end == end else report.expected_end, None))
            elif key in stored:
                part.pop("note", None)
                part.pop("obstacles", None)
                part.update(stored[key])
        end = report.expected_end or end
    return known
