"""The pages of ladders: the list, one with its versions, for whom they are, and a dry run for a day."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import select
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response

from web.core.composition import Reading, composition, directory, reading
from web.core.diagrams import steps_of
from web.core.page_forms import add_error, choices
from web.core.route_guards import oversees, requires_role
from web.core.second_person import transact_for_two
from web.ladders.forms import ladder_form, read_rows, shown_rungs, use_form
from web.task_forms import BoundForm
from web.text.areas import area_choices
from web.text.formatting import bangkok_date
from web.text.ladders import SaidRung, audience_words, role_words, say_rungs, when_words
from workflows.calendar import read_calendar
from workflows.clocks import OrganizationPositions, read_ladders
from workflows.clocks.errors import LadderRefused
from workflows.clocks.forecast import who_is_told
from workflows.clocks.ladder import Ladder, Rung, read_rungs
from workflows.clocks.ladder_register import assign_ladder, save_ladder
from workflows.clocks.ladders import Book, Use
from workflows.clocks.models import LadderRevision, LadderVersion
from workflows.clocks.shipped_ladders import DEFAULT
from workflows.organization.geography import NATION, areas_or_nation
from workflows.organization.units import unit_names

ADMINISTRATOR: Final = "system_admin"
NEW: Final = "new"
MOST_VERSIONS: Final = 50
DAYS_AHEAD: Final = 11
_FURTHEST: Final = 366
_FIELDS: Final = {
    "name": "name",
    "title": "title",
    "reason": "reason",
    "ladder": "ladder",
    "use": "step",
    "role": "role",
}
blueprint = Blueprint("ladders", __name__, url_prefix="/ladders")


@dataclass(frozen=True, slots=True)
class ShownUse:
    """For whom a ladder is, in words."""

    use: Use
    process: str
    element: str
    role: str
    title: str


@dataclass(frozen=True, slots=True)
class Version:
    """A version of a ladder, with who made it and why."""

    number: int
    title: str
    rungs: Sequence[SaidRung]
    at: dt.datetime
    who: str
    reason: str


@blueprint.get("")
@oversees
def index() -> str:
    """List the ladders with their rungs, and for whom each is."""
    with reading() as read:
        return _index(read, use_form(read).open(_choices(read)))


@blueprint.post("/uses")
@requires_role(ADMINISTRATOR)
def assign() -> str | tuple[str, int] | Response:
    """Say which ladder a process, step or role has, or take that back."""
    with reading() as read:
        bound = use_form(read).submit(_choices(read), request.form.to_dict(flat=False))
        if bound.errors:
            return _index(read, bound), 422
    values = bound.values
    process, _slash, element = str(values.get("step") or "").partition("/")
    use = Use(process, element, str(values.get("role") or ""))
    ladder, reason = str(values["ladder"]), str(values["reason"])
    ladder = "" if ladder == NEW else ladder
    try:
        with reading() as read:
            gone = _gone_with(read_ladders(read.session), use, ladder)
        transact_for_two(
            "reminders",
            [str(_("Reminders that go:")), *gone, reason],
            lambda uow: assign_ladder(uow.session, use, ladder, actor=current_user.actor, reason=reason, now=uow.now),
            when=bool(gone),
        )
    except LadderRefused as refused:
        with reading() as read:
            add_error(bound, _FIELDS[str(refused.facts["why"])], _refusal(refused))
            return _index(read, bound), 422
    flash(_("Saved. Open tasks follow from now on."), "done")
    return redirect(url_for("ladders.index", _anchor="uses"), code=303)


@blueprint.get("/ahead")
@oversees
def ahead() -> str:
    """Show who would be told on a day if nothing changed until then; the next working day if none is asked for."""
    with reading() as read:
        today, days = bangkok_date(read.now), _working_days(read)
        day = _day(request.args.get("day", ""), today, next(day for day in days if day > today))
        unit = request.args.get("unit", "")
        found = who_is_told(
            read.session,
            day,
            positions=OrganizationPositions(),
            areas_of=lambda _session, code: areas_or_nation(code),
            unit=unit,
        )
        people = {told.person for expected in found.expected for told in expected.people}
        names = unit_names(read.session, {expected.unit for expected in found.expected})
        keys = sorted({expected.business_key for expected in found.expected if expected.business_key})
        return render_template(
            "ladders/ahead.html",
            found=found,
            day=day,
            days=days,
            unit=unit,
            units=area_choices(clusters_too=True),
            unit_names=names,
            names=directory().names_of(read.session, people) if people else {},
            subjects=composition().panels.subjects(read, keys),
            when_words=when_words,
            audience_words=audience_words,
        )


@blueprint.get("/<name>")
@oversees
def show(name: str) -> str:
    """Show a ladder for changing it, with its versions; `new` for another one."""
    with reading() as read:
        ladder = _find(read, name)
        known = {"title": ladder.title, "rungs": shown_rungs(ladder.rungs)} if ladder else {}
        return _show(read, name, ladder, ladder_form(read, new=ladder is None).open(known))


@blueprint.post("/<name>")
@requires_role(ADMINISTRATOR)
def save(name: str) -> str | tuple[str, int] | Response:
    """Save a new version of a ladder, or a new one; open tasks follow it from now on."""
    with reading() as read:
        ladder = _find(read, name)
        bound = ladder_form(read, new=ladder is None).submit({}, request.form.to_dict(flat=False))
        if bound.errors:
            return _show(read, name, ladder, bound), 422
    values = bound.values
    key = name if ladder else str(values["name"])
    rungs = read_rows(values.get("rungs"))
    try:
        if ladder is None:
            _refuse_known(key)
        gone = _gone(ladder.rungs if ladder else (), rungs)
        transact_for_two(
            "reminders",
            [str(_("Reminders that go from “%(title)s”:", title=str(values["title"]))), *gone, str(values["reason"])],
            lambda uow: save_ladder(
                uow.session, key, str(values["title"]), rungs,
                actor=current_user.actor, reason=str(values["reason"]), now=uow.now,
            ),
            when=bool(gone),
        )  # fmt: skip
    except LadderRefused as refused:
        with reading() as read:
            add_error(bound, _FIELDS.get(str(refused.facts["why"]), "rungs"), _refusal(refused))
            return _show(read, name, ladder, bound), 422
    flash(_("The ladder is saved. Open tasks follow it from now on."), "done")
    return redirect(url_for("ladders.show", name=key), code=303)


def _gone(before: Sequence[Rung], after: Sequence[Rung]) -> list[str]:
    """Return which reminders are no longer there: when, and who was told."""
    told = {(rung.days, whom) for rung in after for whom in rung.tells}
    return [
        f"{when_words(rung.days)}: {audience_words(whom)}"
        for rung in before
        for whom in rung.tells
        if (rung.days, whom) not in told
    ]


def _gone_with(book: Book, use: Use, name: str) -> list[str]:
    """Return which reminders go when another ladder is for a step or role."""
    uses = {**book.uses, use: name}
    before, after = (
        Book(book.ladders, one).ladder_for(use.process_id, use.element_id, use.role) for one in (book.uses, uses)
    )
    return _gone(before.rungs, after.rungs)


def _index(read: Reading, bound: BoundForm) -> str:
    book = read_ladders(read.session)
    return render_template(
        "ladders/index.html",
        ladders=[(ladder, say_rungs(ladder.rungs)) for ladder in book.ladders.values()],
        default=DEFAULT,
        uses=_uses(read, book),
        form=bound,
    )


def _show(read: Reading, name: str, ladder: Ladder | None, bound: BoundForm) -> str:
    versions = _versions(read.session, name) if ladder else []
    present = say_rungs(ladder.rungs) if ladder else []
    return render_template(
        "ladders/ladder.html", name=name, ladder=ladder, present=present, form=bound, versions=versions
    )


def _find(read: Reading, name: str) -> Ladder | None:
    found = read_ladders(read.session).ladders.get(name)
    if found is None and name != NEW:
        abort(404)
    return found


def _refuse_known(name: str) -> None:
    with reading() as read:
        if name in read_ladders(read.session).ladders or name == NEW:
            raise LadderRefused(f"Expected a name that no ladder has, but {name!r} is one.", why="name", known=True)


def _versions(session: Session, name: str) -> list[Version]:
    found = (
        select(LadderVersion, LadderRevision)
        .join(LadderRevision, LadderRevision.id == LadderVersion.revision_id)
        .where(LadderVersion.name == name)
        .order_by(LadderVersion.version.desc())
        .limit(MOST_VERSIONS)
    )
    rows = session.execute(found).all()
    names = directory().names_of(session, {revision.actor for _version, revision in rows}) if rows else {}
    return [
        Version(
            version.version, version.title, say_rungs(read_rungs(version.rungs)), revision.at,
            names.get(revision.actor, revision.actor), revision.reason,
        )
        for version, revision in rows
    ]  # fmt: skip


def _uses(read: Reading, book: Book) -> list[ShownUse]:
    known = _steps(read)
    return [
        ShownUse(
            use,
            known.get(use.process_id, use.process_id),
            known.get(f"{use.process_id}/{use.element_id}", use.element_id) if use.element_id else "",
            role_words(use.role) if use.role else "",
            book.ladders[name].title if name in book.ladders else name,
        )
        for use, name in sorted(
            book.uses.items(), key=lambda pair: (pair[0].process_id, pair[0].element_id, pair[0].role)
        )
    ]


def _choices(read: Reading) -> Mapping[str, object]:
    ladders = [(ladder.name, ladder.title) for ladder in read_ladders(read.session).ladders.values()]
    return {
        "ladders": choices([*ladders, (NEW, str(_("none of its own any more")))]),
        "steps": choices(list(_steps(read).items())),
    }


def _steps(read: Reading) -> dict[str, str]:
    """Return the processes and their steps that people do, in words."""
    found: dict[str, str] = {}
    for definition in read.deployments.find(latest_only=True, limit=MOST_VERSIONS):
        name = definition.name or definition.key
        found[definition.key] = name
        steps = steps_of(read.deployments.xml(definition.id), definition.key)
        for step in (step for step in steps if step.kind == "userTask"):
            found[f"{definition.key}/{step.element_id}"] = f"{name} · {step.name}"
    return found


def _refusal(refused: LadderRefused) -> str:
    why, number = str(refused.facts["why"]), refused.facts.get("rung", "")
    if refused.facts.get("known"):
        return str(_("There is a ladder with this short name already."))
    texts = {
        "name": _("Use small letters, digits and hyphens, beginning with a letter."),
        "title": _("Enter a title."),
        "reason": _("Say why, so that others understand the change later."),
        "use": _("Choose a process, a step or a role."),
        "many": _("These are too many rungs."),
        "days": _("Rung %(number)s reaches too far: at most 250 working days from the due day.", number=number),
        "times": _("Rung %(number)s: say after how many working days it speaks again, and how often.", number=number),
        "silent": _("Rung %(number)s tells nobody and does nothing.", number=number),
        "audience": _("Rung %(number)s: there is no such position.", number=number),
        "act": _("Rung %(number)s: check the priority and the code of the escalation.", number=number),
    }
    return str(texts.get(why, _("This cannot be saved; check the rungs.")))


def _working_days(read: Reading) -> list[dt.date]:
    """Return the working days from today on for which the dry run is offered; on others no ladder speaks."""
    days_off = read_calendar(read.session, (NATION,)).days_off
    days = [days_off.next_working(bangkok_date(read.now))]
    while len(days) < DAYS_AHEAD:
        days.append(days_off.next_working(days[-1] + dt.timedelta(days=1)))
    return days


def _day(typed: str, today: dt.date, usual: dt.date) -> dt.date:
    try:
        day = dt.date.fromisoformat(typed)
    except ValueError:
        return usual
    return min(max(day, today), today + dt.timedelta(days=_FURTHEST))
