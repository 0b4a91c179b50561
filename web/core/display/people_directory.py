"""Looks up people and position titles in the staff register, in the reader's language.

A position, also called a group, is a role at a unit, such as `governor@TH-52`. A capacity is a position in which a
person may act, either as its holder or as a substitute under an acting order.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cache

from flask import current_app, has_app_context, has_request_context
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.web.core.display.acting_orders import acting_order_description, order_with_authors
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import SAMPLE_TRANSLATION, translated, translated_sample
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.web.core.users.directory_port import (
    Colleague,
    DayCounter,
    DemoPerson,
    DemoUnit,
    Directory,
    PeopleSearchResults,
)
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.workflows.administration.service_accounts.names import account_names
from saanphaen.workflows.core.calendar import DaysOff, WorkingDaysBetween, day_of, read_calendar
from saanphaen.workflows.core.places.geography import NATION, areas_or_nation, province_of
from saanphaen.workflows.organization import people_search
from saanphaen.workflows.organization.delegation.absences import absent_holders_by_order
from saanphaen.workflows.organization.models import ActingOrder
from saanphaen.workflows.organization.people_search import Among, SelectablePerson
from saanphaen.workflows.organization.positions import capacities
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, displayed_acting_kind
from saanphaen.workflows.organization.positions.capacities import Holder
from saanphaen.workflows.organization.positions.corrections import NameHistory, name_histories
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.positions.titles import acting_title, position_title, position_titles, unit_name
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.units import unit_names


class OrganizationDirectory(Directory):
    """Implements `Directory` with the organisation's tables and the calendar."""

    def __init__(self) -> None:
        self._working_days_between = WorkingDaysBetween(lambda _session, unit: areas_or_nation(unit))

    @override
    def capacities_of(self, session: Session, person_id: str, at: dt.datetime) -> Sequence[Capacity]:
        return _capacities(session, capacities.capacities_of(session, person_id, at))

    @override
    def capacities_of_each(
        self, session: Session, person_ids: Collection[str], at: dt.datetime
    ) -> dict[str, Sequence[Capacity]]:
        holders = capacities.capacities_of_any(session, person_ids, at)
        by_person: dict[str, list[Capacity]] = {person: [] for person in person_ids}
        for holder, capacity in zip(holders, _capacities(session, holders), strict=True):
            by_person[holder.person].append(capacity)
        return dict(by_person)

    @override
    def names_of(self, session: Session, person_ids: Collection[str]) -> dict[str, str]:
        return dict(capacities.names_of_people(session, person_ids)) | account_names(session, person_ids)

    @override
    def names_then(self, session: Session, person_ids: Collection[str]) -> HistoricalNames:
        accounts = {key: NameHistory(name) for key, name in account_names(session, person_ids).items()}
        return HistoricalNames(name_histories(session, person_ids) | accounts)

    @override
    def find_people(self, session: Session, text: str, among: Among, at: dt.datetime) -> PeopleSearchResults:
        matches = people_search.find_people(session, text, among, at)
        people = matches.people or _find_by_translated_name(session, text, among, at)
        return PeopleSearchResults(tuple(_describe_colleagues(session, people)), matches.has_more)

    @override
    def find_choosable(self, session: Session, person_id: str, among: Among, at: dt.datetime) -> Colleague | None:
        candidate = people_search.find_selectable_person(session, person_id, among, at)
        return next(_describe_colleagues(session, [candidate])) if candidate else None

    @override
    def group_title(self, session: Session, group: str) -> str:
        return position_title(session, group, language=language())

    @override
    def group_titles(self, session: Session, groups: Collection[str]) -> dict[str, str]:
        titles = position_titles(session, groups, language=language())
        return {group: translated(title) for group, title in titles.items()}  # an office may have no English name

    @override
    def capacity_title(self, session: Session, capacity: str) -> str:
        position, order_id = capacities.split_capacity(capacity)
        if not split_group(position)[1]:
            return ""  # the engine itself, or an actor outside the organisation
        title = position_title(session, position, language=language())
        order = session.get(ActingOrder, order_id) if order_id is not None else None
        return title if order is None else f"{title} ({order_with_authors(session, order)})"

    @override
    def day_counter(self, session: Session, now: dt.datetime) -> DayCounter:
        today = day_of(now)
        user_unit = _present_unit()

        @cache
        def days_off(unit: str) -> DaysOff:
            return read_calendar(session, areas_or_nation(unit)).non_working_days

        def count(due: dt.datetime | None, unit: str = "") -> int | None:
            return abs(days_off(unit or user_unit).between(today, day_of(due))) if due is not None else None

        return count

    @override
    def working_days(self, session: Session, start: dt.datetime, end: dt.datetime, unit: str) -> int:
        return self._working_days_between(session, start, end, unit)

    @override
    def demo_people(self, session: Session, at: dt.datetime) -> Sequence[DemoUnit]:
        # This import loads the replay and all districts, which a real installation does not need.
        from saanphaen.workflows.simulation.replay.people import people

        order = {person: place for place, person in enumerate(people())}
        holders = capacities.capacities_of_any(session, order, at)
        titles = position_titles(session, {holder.position for holder in holders}, language=language())
        people_by_area: dict[str, list[DemoPerson]] = {}
        for holder in sorted(holders, key=lambda holder: order[holder.person]):
            unit = split_group(holder.position)[1]
            capacity = _capacity(holder, titles[holder.position])
            title = f"{capacity.title} ({capacity.acting})" if capacity.acting else capacity.title
            person = DemoPerson(holder.person, holder.name, title, capacity.id)
            people_by_area.setdefault(province_of(unit) or unit, []).append(person)
        units = unit_names(session, people_by_area)
        provinces_first = sorted(people_by_area, key=lambda area: province_of(area) is None)
        return [
            DemoUnit(unit_name(units[area], language=language()), tuple(people_by_area[area]))
            for area in provinces_first
        ]


def _find_by_translated_name(session: Session, text: str, among: Among, at: dt.datetime) -> Sequence[SelectablePerson]:
    """Return the likely choices whose name in the English demo contains a text."""
    if not (text.strip() and has_app_context() and SAMPLE_TRANSLATION in current_app.extensions):
        return ()
    likely = people_search.find_people(session, "", among, at, limit=people_search.CANDIDATE_LIMIT).people
    return [person for person in likely if text.strip().lower() in translated_sample(person.name).lower()]


def _describe_colleagues(session: Session, people: Sequence[SelectablePerson]) -> Iterator[Colleague]:
    """Yield people with their job titles and positions. Identical entries also get their email addresses."""
    titles = position_titles(
        session, {post.position for candidate in people for post in candidate.posts}, language=language()
    )
    descriptions = [
        (translated_sample(candidate.name), translated_sample(" · ".join(_title_parts(candidate, titles))))
        for candidate in people
    ]
    for candidate, (name, title) in zip(people, descriptions, strict=True):
        is_ambiguous = descriptions.count((name, title)) > 1
        yield Colleague(
            candidate.person, name, " · ".join(filter(None, (title, candidate.email if is_ambiguous else "")))
        )


def _title_parts(person: SelectablePerson, titles: Mapping[str, str]) -> Iterator[str]:
    if day := last_day(person.left_at):
        yield str(_("Last day in service: %(date)s", date=long_date(day)))
    for post in person.posts:
        if post.title and not titles[post.position].startswith(post.title):
            yield post.title
        yield (
            acting_title(post.acting, titles[post.position], language=language())
            if post.acting
            else titles[post.position]
        )


def _capacities(session: Session, holders: Sequence[capacities.Holder]) -> list[Capacity]:
    titles = position_titles(session, {holder.position for holder in holders}, language=language())
    covering = [holder.order for holder in holders if holder.order and holder.kind is ActingKind.AWAY]
    absent = absent_holders_by_order(session, covering) if covering else {}
    return [_capacity(holder, titles[holder.position], absent.get(holder.order or 0, "")) for holder in holders]


def _capacity(holder: Holder, title: str, absent_name: str = "") -> Capacity:
    role, unit = split_group(holder.position)
    # For a substitute, `acting` cites the order and `in_place` is the title "acting for …".
    acting = in_place = ""
    if holder.kind is not None:
        acting = acting_order_description(holder, holder=absent_name)
        in_place = acting_title(displayed_acting_kind(holder.kind, holder.position), title, language=language())
    groups = frozenset({holder.position})
    return Capacity(
        id=holder.capacity,
        role=role,
        unit=unit,
        title=title,
        acting=acting,
        groups=groups,
        in_place=in_place,
        holder=holder.name,
    )


def _present_unit() -> str:
    """Return the unit in which the signed-in person acts, else the nation."""
    capacity = current_user.capacity if has_request_context() and current_user.is_authenticated else None
    return capacity.unit if capacity is not None else NATION
