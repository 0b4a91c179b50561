"""Keying opinions one after the other, correcting them, and their receipts on paper."""

from __future__ import annotations

import re
import secrets
from dataclasses import replace
from typing import Final

from flask import flash, redirect, request
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import func, select
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, composition, reading, transact
from web.core.display.qr_codes import picture_of
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.core.text.typed_text import whole
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import Opened, open_to_bring, open_to_work
from workflows.imports.readers.values.dates import read_date
from workflows.participation.opinions.answers.groups import LONGEST_NAME
from workflows.participation.opinions.intake import manual_entry
from workflows.participation.opinions.intake.importing import LONGEST_SUBJECT
from workflows.participation.opinions.intake.manual_entry import Heard
from workflows.participation.opinions.intake.subjects import Subjects
from workflows.participation.opinions.register import LONGEST
from workflows.plans.models import Opinion
from workflows.plans.states import Way

_LONGEST: Final = {"text": LONGEST, "on_what": LONGEST_SUBJECT, "office": LONGEST_NAME}
_AT_ONCE: Final = 40
_LATEST: Final = 5


@blueprint.get(f"{ROUND}/key")
@signed_in
def key(cycle: str, unit: str, number: int) -> str:
    """Ask for an opinion; in a row of them, way, day and sector stay those of one's last."""
    with reading() as read:
        opened = open_to_bring(read, cycle, unit, number)
        own = manual_entry.brought(opened.round).filter_by(channel=manual_entry.KEYED, entered_by=current_user.actor.id)
        latest = read.session.scalars(own.order_by(Opinion.id.desc()).limit(_LATEST)).all()
        heard = Heard(text="", way=Way.PAPER, day=None)
        if latest and "further" in request.args:
            last = Heard.of(latest[0])
            heard = replace(last, text="", on_what="", office=last.office if last.way == Way.AGENCY else "")
        return _form(read, opened, heard, one=None, seen=secrets.token_hex(12), latest=latest)


@blueprint.post(f"{ROUND}/key")
@signed_in
def key_in(cycle: str, unit: str, number: int) -> Response:
    """Keep an opinion, and go on to the next or to its receipt."""

    def act(uow: UnitOfWork) -> str:
        opened = open_to_bring(uow, cycle, unit, number)
        one = manual_entry.key_in(uow, opened.round, _typed(), form=request.form.get("seen", ""))
        return _to_slips(uow, opened, [one]) if "slip" in request.form else opened.url("key", further=1)

    following = transact(act)
    flash(_("The opinion is in the register."), "done")
    return redirect(following, code=303)


@blueprint.get(f"{ROUND}/keyed")
@signed_in
def keyed(cycle: str, unit: str, number: int) -> str:
    """List what was keyed or imported, the newest first."""
    with reading() as read:
        opened = open_to_work(read, cycle, unit, number, or_ended=True)
        wanted = manual_entry.brought(opened.round)
        count = read.session.scalars(select(func.count()).select_from(wanted.subquery())).one()
        part = offset_page("page", count, size=_AT_ONCE)
        lines = read.session.scalars(wanted.order_by(Opinion.id.desc()).offset(part.offset).limit(_AT_ONCE)).all()
        return opened.render("keyed.html", lines=lines, part=part)


@blueprint.get(f"{ROUND}/keyed/<int:opinion_id>")
@signed_in
def keyed_one(cycle: str, unit: str, number: int, opinion_id: int) -> str:
    """Show an opinion as it was written down, to be corrected."""
    with reading() as read:
        opened = open_to_bring(read, cycle, unit, number)
        one = manual_entry.get_brought(read.session, opened.round, opinion_id)
        return _form(read, opened, Heard.of(one), one=one, seen=Heard.of(one).stamp, latest=())


@blueprint.post(f"{ROUND}/keyed/<int:opinion_id>")
@signed_in
def correct_keyed(cycle: str, unit: str, number: int, opinion_id: int) -> Response:
    """Keep a correction."""

    def act(uow: UnitOfWork) -> str:
        opened = open_to_bring(uow, cycle, unit, number)
        manual_entry.correct(uow, opened.round, opinion_id, _typed(), seen=request.form.get("seen", ""))
        return opened.url("key", further=1)

    following = transact(act)
    flash(_("The opinion is corrected; its receipt stays the same."), "done")
    return redirect(following, code=303)


@blueprint.post(f"{ROUND}/slips")
@signed_in
def give_slips(cycle: str, unit: str, number: int) -> Response:
    """Give receipts to some opinions, and lead to them."""

    def act(uow: UnitOfWork) -> str:
        opened = open_to_work(uow, cycle, unit, number, or_ended=True)
        return _to_slips(uow, opened, _chosen(uow, opened))

    return redirect(transact(act), code=303)


@blueprint.get(f"{ROUND}/slips")
@signed_in
def slips(cycle: str, unit: str, number: int) -> str:
    """Show receipts to be printed and cut apart."""
    with reading() as read:
        opened, secret = open_to_work(read, cycle, unit, number, or_ended=True), composition().settings.secret_key
        given = [
            (one, code) for one in _chosen(read, opened) if (code := manual_entry.slip_of(read.session, one, secret))
        ]
        return opened.render("slips.html", slips=given, picture_of=picture_of)


def _form(read: Reading, opened: Opened, heard: Heard, **more: object) -> str:
    ways, subjects = dict.fromkeys([*manual_entry.KEYED_WAYS, heard.way]), Subjects(read.session, opened.round).names
    return opened.render("key.html", heard=heard, ways=ways, subjects=subjects, longest=_LONGEST, **more)


def _typed() -> Heard:
    form = request.form
    texts = {name: whole(form.get(name, "").strip(), longest) for name, longest in _LONGEST.items()}
    return Heard(way=form.get("way", ""), sector=form.get("sector", ""), day=read_date(form.get("day", "")), **texts)


def _chosen(read: Reading, opened: Opened) -> list[Opinion]:
    ids = [*map(int, re.findall("[0-9]{1,18}", request.values.get("of", ""))[:_AT_ONCE])]
    return list(
        read.session.scalars(manual_entry.brought(opened.round).where(Opinion.id.in_(ids)).order_by(Opinion.id))
    )


def _to_slips(uow: UnitOfWork, opened: Opened, opinions: list[Opinion]) -> str:
    manual_entry.give_slips(uow, opened.round, opinions, composition().settings.secret_key)
    return opened.url("slips", of="-".join(str(one.id) for one in opinions))
