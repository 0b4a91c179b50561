"""Adds invented delays to the demo's script, so that the timing reports have something to show.

Committees are slow, two documents are returned for correction, and tasks wait before somebody claims them. The script
is a list of dated scenes, each of which is one action on a plan. The provinces are Chiang Mai (TH-50), Lamphun (TH-51),
Lampang (TH-52) and Mae Hong Son (TH-58).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.calendar import day_of, shipped_calendar
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.simulation.replay import fy2570, opinions, plan_content
from saanphaen.workflows.simulation.replay.scenes import FILES_WITHOUT_FORMS, PlanTimeline, meeting_answers
from saanphaen.workflows.simulation.replay.script import Claim, EditingScene, ReschedulingScene, Scene, at

_CLUSTER_INPUT_DATES: Final = {"TH-50": "2025-06-24", "TH-51": "2025-06-26", "TH-52": "2025-06-27"}
_WAITING_SHARE: Final = {
    "work_plan": 0.5,
    "analysis": 0.3,
    "survey": 0.3,
    "draft": 0.2,
    "amend": 0.3,
    "committee_resolution": 0.85,
    "sign_submission": 0.7,
}
"""The share of the time since the plan's previous step that passes before a task is claimed."""


def last_year() -> list[Scene | ReschedulingScene | EditingScene]:
    """Return the script of fiscal year 2570, changed so that the provinces wait longest for their committees."""
    years = [_with_slow_committee(year) for year in fy2570.PLAN_TIMELINES]
    scenes = list(opinions.with_last_years_opinions(fy2570.script_with_content(years)))
    scenes = list(opinions.with_last_years_opinions(scenes, "TH-52"))
    return sorted([*scenes, *_return_scenes(scenes), *_explanation_scenes(scenes)], key=lambda scene: scene.at)


def with_claims(
    scenes: Iterable[Scene | ReschedulingScene | EditingScene],
) -> Iterator[Scene | ReschedulingScene | EditingScene | Claim]:
    """Add a claim before the longer tasks, so that they have both waiting and working time."""
    days_off = shipped_calendar((NATION,)).non_working_days
    previous: dict[str, dt.datetime] = {}
    for scene in sorted(scenes, key=lambda scene: scene.at):
        if isinstance(scene, Scene) and scene.element != "cluster_input":  # That step runs in parallel.
            since = previous.get(scene.key)
            previous[scene.key] = scene.at
            if since is not None and scene.element in _WAITING_SHARE:
                day = day_of(since + (scene.at - since) * _WAITING_SHARE[scene.element])
                moment = at((day if days_off.is_working(day) else days_off.shift(day, 1)).isoformat(), "11:00")
                if since < moment < scene.at:
                    yield Claim(at=moment, scene=scene)
        yield scene


def _with_slow_committee(year: PlanTimeline) -> PlanTimeline:
    """Widen the gap between a province's consultation and its committee's decision."""
    unit = year.key.rpartition("/")[2]
    year = replace(year, cluster_input=_CLUSTER_INPUT_DATES.get(unit, year.cluster_input))
    if unit == "TH-50":
        return replace(year, committee="2025-09-09", sign="2025-09-12", announce="2026-08-31")
    if unit == "TH-51":
        return replace(year, committee="2025-09-01", sign="2025-09-03", announce="2026-08-28")
    if unit in {"TH-52", "TH-58"} and year.consultation is not None:
        amended = "2025-07-30" if year.consultation.amended else None
        on_time = replace(year.consultation, held=year.consultation.meeting, answered="2025-07-25", amended=amended)
        return replace(year, consultation=on_time)
    return year


def _explanation_scenes(scenes: Iterable[Scene | ReschedulingScene | EditingScene]) -> Iterator[EditingScene]:
    """Yield the scenes in which both sides explain the projects that the cluster has copied from Chiang Mai."""
    for scene in scenes:
        if isinstance(scene, EditingScene) and scene.action is plan_content.adopt_member_projects:
            for key in (scene.key, f"{fy2570.CYCLE}/TH-50"):
                yield EditingScene(at=scene.at, key=key, action=plan_content.explain_disagreements)


def _return_scenes(scenes: Iterable[Scene | ReschedulingScene | EditingScene]) -> Iterator[Scene]:
    """Yield the scenes in which Mae Hong Son's invitation and plan are returned and corrected."""
    key = f"{fy2570.CYCLE}/TH-58"
    planned = next(
        scene for scene in scenes if isinstance(scene, Scene) and (scene.key, scene.element) == (key, "plan_meeting")
    )
    yield Scene(
        at=planned.at + dt.timedelta(hours=1),
        key=key,
        element="sign_invitation",
        outcome="return",
        comment="โปรดตรวจสอบรายชื่อผู้ได้รับเชิญอีกครั้ง",
    )
    yield replace(planned, at=planned.at + dt.timedelta(hours=2))
    yield Scene(
        at=at("2025-08-28"),
        key=key,
        element="committee_resolution",
        outcome="return",
        variables=meeting_answers("พิเศษ 1/2568", "2025-08-28"),
        comment="ให้ปรับรายงานผลการสำรวจให้ครบทุกอำเภอ",
    )
    yield Scene(
        at=at("2025-09-03"),
        key=key,
        element="amend",
        upload=FILES_WITHOUT_FORMS,
        variables={"substance_changed": False},
    )
