"""The page on which administrators make a new version of the forms, and add the font of an office."""

from __future__ import annotations

from collections.abc import Mapping
from difflib import unified_diff
from typing import Final

from flask import flash, make_response, redirect, render_template, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, reading, reading_at_hand, transact
from web.core.done_by_two import who_did
from web.core.refusal_words import own_words
from web.core.repair_fields import reason_problem
from web.core.route_guards import oversees, requires_role
from web.core.second_person import transact_for_two
from web.papers.page import FORMATS, trouble_words
from web.papers.views import ONE_AT_A_TIME, blueprint
from web.text.areas import area_choices, area_name
from workflows.calendar import day_of
from workflows.organization.geography import clusters, provinces
from workflows.organization.roles import ADMINISTRATOR
from workflows.papers import versions
from workflows.papers.errors import OF_LAYOUT, FontRefused, NotPrinted
from workflows.papers.forms import MEDIA_TYPES, BookFormat, Format
from workflows.papers.layout import BOOK, fields_by_section
from workflows.papers.models import Template
from workflows.papers.pdf import family_of
from workflows.papers.style import (
    BUNDLED_FONT,
    SHIPPED,
    Digits,
    MoneyUnit,
    shipped_book,
    shipped_layout,
    shipped_source,
)
from workflows.thai import BUDDHIST_ERA, canonical

_DIGITS: Final[Mapping[str, LazyString]] = {Digits.THAI: _l("Thai digits"), Digits.ARABIC: _l("Arabic digits")}
_MONEY: Final[Mapping[str, LazyString]] = {
    MoneyUnit.BAHT: _l("In baht"),
    MoneyUnit.MILLIONS: _l("In millions of baht, to four places"),
}
_SAMPLES: Final[Mapping[Format | BookFormat, str | LazyString]] = {
    **{form: FORMATS[form] for form in Format},
    BookFormat.PDF: _l("Book as PDF"),
    BookFormat.DOCX: _l("Book as Word"),
}
_FIELDS: Final = ("unit", "from_year", "digits", "money", "font", "layout", "source", "note")
_YEARS: Final = frozenset(map(str, range(2500, 2700)))
_LONGEST_SOURCE: Final = 100_000
_SHIPPED: Final = {"layout": shipped_layout, "source": shipped_source}


@blueprint.get("/forms")
@oversees
def index() -> str:
    """Show the versions, and a new one that begins as the newest or as the one that is asked for."""
    return _page(_beginning(), {})


def _beginning() -> dict[str, str]:
    with reading() as read:
        known = versions.versions(read.session)
        year = day_of(read.now).year + BUDDHIST_ERA
    asked = request.args.get("from")
    usual = Template(unit="", from_year=year, digits=Digits.THAI, money=MoneyUnit.BAHT, font=BUNDLED_FONT)
    last = next((one for one in known if asked in {None, str(one.id)}), usual)
    typed = {name: str(getattr(last, name)) for name in _FIELDS}
    typed |= {name: getattr(last, name) or shipped() for name, shipped in _SHIPPED.items()}
    if f"[{BOOK}]" not in typed["layout"]:
        typed["layout"] += shipped_book()
    return typed | {"note": ""}


@blueprint.post("/forms")
@requires_role(ADMINISTRATOR)
def save() -> Response:
    """Print a sample in a new version, and show it or put the version in force; one that fails names its line."""
    typed = {name: request.form.get(name, "").replace("\r\n", "\n") for name in _FIELDS}
    looks_at = next((form for form in _SAMPLES if request.form.get("sample") == form), None)
    with reading() as read:
        if problems := _problems(read, typed, needs_note=looks_at is None):
            return make_response(_page(typed, problems), 422)
        own = {name: "" for name, shipped in _SHIPPED.items() if typed[name].strip() == shipped().strip()}
        values = {**typed, **own, "from_year": int(canonical(typed["from_year"]))}
        style, day = versions.style_of(read.session, Template(**values, at=read.now)), day_of(read.now)
    try:
        with ONE_AT_A_TIME:
            versions.sample_of(style, day, sealed=False)
            if values["source"] and style.sets_books:
                versions.sample_of(style, day, sealed=True, form=BookFormat.PDF)
            sample = versions.sample_of(style, day, sealed=True, form=looks_at or Format.PDF)
    except NotPrinted as error:
        name = "layout" if error.trouble in OF_LAYOUT else "source"
        faulty = "".join(typed[name].split("\n")[error.line - 1 : error.line]) if error.line else ""
        return make_response(_page(typed, {name: trouble_words(error.trouble, error.said, error.line)}, faulty), 422)
    if looks_at is not None:
        saved_as = {"Content-Disposition": f"attachment; filename=sample.{looks_at.suffix}"}
        return Response(sample, mimetype=MEDIA_TYPES[looks_at.suffix], headers=saved_as)

    def keep(uow: UnitOfWork) -> None:
        uow.session.add(Template(**values, actor=uow.actor.id, capacity=uow.actor.capacity, at=uow.now))

    changes = [
        line
        for name, shipped in _SHIPPED.items()
        for line in unified_diff(shipped().splitlines(), typed[name].splitlines(), SHIPPED, "+", lineterm="", n=0)
    ]
    transact_for_two(
        "forms", [_described(Template(**values)), _("Reason: %(reason)s", reason=typed["note"]), *changes], keep
    )
    flash(_("Saved. It holds for every edition that is sent on from now on."), "done")
    return redirect(url_for("papers.index"), code=303)


@blueprint.post("/forms/fonts")
@requires_role(ADMINISTRATOR)
def add_font() -> Response:
    """Keep the file of a font, so that a version can name it."""
    try:
        family = _keep_font()
    except FontRefused as refused:
        return make_response(_page(_beginning(), {"file": own_words(refused)}), 422)
    flash(_("The font “%(name)s” can now be chosen for a new version.", name=family), "done")
    return redirect(url_for("papers.index"), code=303)


def _keep_font() -> str:
    sent = request.files.get("file")
    body = sent.read(versions.LARGEST_FONT + 1) if sent is not None else b""
    if not 0 < len(body) <= versions.LARGEST_FONT:
        raise FontRefused
    with ONE_AT_A_TIME:
        family = family_of(body)
    transact(lambda uow: versions.keep_font(uow.session, body, family, now=uow.now))
    return family


def _choices(read: Reading) -> dict[str, Mapping[str, object]]:
    units = {code: name for code, name in area_choices(clusters_too=True) if code in provinces() or code in clusters()}
    fonts = {name: name for name in versions.families(read.session)}
    return {"unit": {"": _("the whole country"), **units}, "digits": _DIGITS, "money": _MONEY, "font": fonts}


def _problems(read: Reading, typed: Mapping[str, str], *, needs_note: bool) -> dict[str, str]:
    found = {name: _("Choose one of the list.") for name, known in _choices(read).items() if typed[name] not in known}
    if canonical(typed["from_year"]) not in _YEARS:
        found["from_year"] = _("Write a year of the Buddhist era, such as 2571.")
    for name in _SHIPPED:
        if not typed[name].strip() or len(typed[name]) > _LONGEST_SOURCE:
            found[name] = _("A template has between 1 and 100,000 characters.")
    if needs_note and (problem := reason_problem(typed["note"].strip())):
        found["note"] = problem
    return found


def _described(one: Template) -> str:
    said = (
        area_name(one.unit) if one.unit else _("the whole country"),
        _("from the cycles of fiscal year %(year)s", year=one.from_year),
        one.font,
        _DIGITS[one.digits],
        _MONEY[one.money],
        _("with a layout of its own") if one.layout else "",
        _("with a template of its own") if one.source else "",
    )
    return " · ".join(filter(None, map(str, said)))


def _page(typed: Mapping[str, str], problems: Mapping[str, str], faulty: str = "") -> str:
    with reading_at_hand() as read:
        known = versions.versions(read.session)
        names = who_did(read.session, ["forms"], {(one.actor, one.at) for one in known})
        listed = [(one, _described(one), names.get((one.actor, one.at), one.actor)) for one in known]
        choices = _choices(read)
    return render_template(
        "papers/index.html",
        versions=listed,
        shipped=SHIPPED,
        choices=choices,
        typed=typed,
        problems=problems,
        faulty=faulty,
        formats=_SAMPLES,
        fields=fields_by_section(),
    )
