"""Reads a budget year's project as a snapshot, and writes an approved change back to it.

A project is stored partly in columns and partly in its brief, a content file that describes it and its activities. A
change updates both.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import YearPosition
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.projects_from_plan import load_project_brief
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow, amend_project, load_project_row
from saanphaen.workflows.budget.project_changes.values import ActivityState, Brief, ProjectDifference, ProjectSnapshot
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Money, Part, Party, Place

BRIEF_TEXT_FIELDS: Final = ("reason", "objectives", "output", "outcome", "target_group")
_COLUMNS: Final = ("name", "district", "owner", "owner_name")


def unit_level(unit: str) -> str:
    """Return "cluster" or "province"."""
    return "cluster" if unit in clusters() else "province"


def find_project(session: Session, year_id: int, uid: str) -> YearProject | None:
    """Return a project as it is stored now."""
    query = select(YearProject).filter_by(year_id=year_id, uid=uid)
    return session.scalar(query.execution_options(populate_existing=True))


def take_project_snapshot(session: Session, project: YearProject, position: YearPosition) -> ProjectSnapshot:
    """Return a project with the activities that are in force or still hold money."""
    values = {name: getattr(project, name) for name in _COLUMNS}
    if content := load_project_brief(project):
        values |= {name: getattr(content.every(Project)[0].body, name) for name in BRIEF_TEXT_FIELDS}
        places = (place for item in content.items.values() for place in getattr(item.body, "places", ()))
        values["place"] = "\n".join(dict.fromkeys(filter(None, map(_place_name, places))))
    stored_activities = session.scalars(
        select(YearActivity).filter_by(project_id=project.id).order_by(YearActivity.position)
    )
    activities = tuple(
        ActivityState(activity.uid, activity.name, position.activity_or_pool(activity.id).budget, activity.outcome)
        for activity in stored_activities
        if activity.state == project.state or position.activity_or_pool(activity.id).budget
    )
    return ProjectSnapshot(
        project.uid, Brief(**values), activities, project.flagship, project.state == ProjectState.ACTIVE
    )


def store_difference(uow: Context, year: BudgetYear, difference: ProjectDifference) -> None:
    """Write only what the change edits, so that corrections of other fields survive."""
    after = difference.after
    project = find_project(uow.session, year.id, after.uid)
    row = load_project_row(uow.session, project) if project else ProjectRow(after.uid, "", ())
    activities = {activity.uid: activity for activity in row.activities}
    for _old, new in difference.activities:
        if new.uid in activities or new.budget:
            activities[new.uid] = replace(activities.get(new.uid, ActivityRow(new.uid, "")), name=new.name)
    edited: dict[str, Any] = {name: new for name, (_old, new) in difference.texts.items() if name in _COLUMNS}
    content = (load_project_brief(project) if project else None) or _first_brief(year, difference.before)
    row = replace(row, activities=list(activities.values()), brief=_edited_brief(content, difference), **edited)
    amend_project(uow, year.id, row, state=ProjectState.ACTIVE if after.active else ProjectState.CANCELLED)


def _place_name(place: Place) -> str:
    return " ".join(place.text.split()) or (thai_area_name(place.area) if place.area else "")


def _activity_uid(project_uid: str, uid: str) -> str:
    """Give the ledger's implicit activity, which shares its project's uid, a distinct one in the brief."""
    return f"{uid}-activity" if uid == project_uid else uid


def _first_brief(year: BudgetYear, project: ProjectSnapshot) -> Content:
    """Return a brief for a new or registered project, which has none."""
    common_year = to_common_year(year.fiscal_year)
    brief = project.brief
    years = {"first_year": common_year, "last_year": common_year, "fiscal_year": common_year}
    items: list[Item[Body]] = [Item(uid=project.uid, body=Project(name=brief.name, parties=_lead_parties(brief)))]
    for activity in project.activities:
        body = Activity(
            name=activity.name, money=(Money(year=common_year, satang=activity.budget),) if activity.budget else ()
        )
        items.append(Item(uid=_activity_uid(project.uid, activity.uid), body=body, parent=project.uid))
    return Content(PlanFrame(plan="", unit=year.unit, level=unit_level(year.unit), **years), items)


def _lead_parties(brief: Brief) -> tuple[Party, ...]:
    return (Party(name=brief.owner_name, unit=brief.owner or None),) if brief.owner_name else ()


def _edited_brief(content: Content, difference: ProjectDifference) -> str:
    """Apply a change to the content of a project brief, and return the serialised result."""
    items: dict[str, Item[Any]] = dict(content.items)
    uid = content.every(Project)[0].uid
    brief = difference.after.brief
    texts = difference.texts

    def edit(key: str, **values: object) -> None:
        items[key] = replace(items[key], body=replace(items[key].body, **values))

    edit(uid, **{name: new for name, (_old, new) in texts.items() if name in {"name", *BRIEF_TEXT_FIELDS}})
    item_uids = [uid, *(activity.uid for activity in content.every(Activity))]
    if "place" in texts:
        old_lines, lines = (text.splitlines() for text in texts["place"])
        for key in item_uids:
            edit(key, places=tuple(place for place in items[key].body.places if _place_name(place) in lines))
        added = (Place(text=line, area=brief.district or None) for line in lines if line and line not in old_lines)
        edit(uid, places=(*items[uid].body.places, *added))
    if "owner_name" in texts:
        for key in item_uids:
            edit(key, parties=tuple(party for party in items[key].body.parties if party.part != Part.LEADS))
        edit(uid, parties=(*_lead_parties(brief), *items[uid].body.parties))
    year = content.frame.fiscal_year
    for old, new in difference.activities:
        key = _activity_uid(uid, new.uid)
        money = items.setdefault(key, Item(uid=key, body=Activity(), parent=uid)).body.money
        if old.budget != new.budget:
            current = next((entry for entry in money if entry.year == year), Money(year=year, satang=0))
            money = (*(entry for entry in money if entry.year != year), replace(current, satang=new.budget or 0))
        edit(key, name=new.name, money=money)
    return file_of_items(content.frame, list(items.values())).decode()
