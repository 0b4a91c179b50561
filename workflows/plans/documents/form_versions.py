"""Finds the form version in force for a plan, and validates and stores new versions and fonts.

A version defines how official forms, books and letters look. It is stored as a `Template` and loaded as a
`DocumentStyle`. A sealed edition has been submitted, and its documents carry a verification code.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

import orjson
from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, Cache
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.plans.content.objects.rows import SCHEMA
from saanphaen.workflows.plans.documents.errors import FontRefused, FormsChanged
from saanphaen.workflows.plans.documents.forms import BookFormat, Format, render_book, render_forms, render_letter
from saanphaen.workflows.plans.documents.models import Font, Letterhead, Template
from saanphaen.workflows.plans.documents.rendering.filled_forms import Imprint
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import parse_letter_layout, sample_facts
from saanphaen.workflows.plans.documents.rendering.style import (
    BUILTIN_FORMS_VERSION,
    BUNDLED_FONT,
    Digits,
    DocumentStyle,
    MoneyUnit,
    shipped_layout,
    shipped_letters,
    shipped_source,
)
from saanphaen.workflows.plans.models import Cycle, Document, Edition
from saanphaen.workflows.plans.states import CycleState

MAX_FONT_BYTES: Final = 3 * 1024**2
MAX_FONTS: Final = 50
MAX_LISTED_VERSIONS: Final = 50
_checked_styles: Final = Cache[DocumentStyle, dt.date](2)
_RECENT_CYCLES: Final = 6
_MAX_CUSTOM_VERSIONS: Final = 2
"""How many of the installation's own versions are tried before the built-in one."""
_SAMPLE: Final = (
    ("section", None, {"name": "บทตัวอย่าง", "blocks": [{"id": "1", "runs": [{"text": "ข้อความตัวอย่าง"}]}]}),
    ("need", None, {"name": "ปัญหาตัวอย่าง"}),
    ("issue", None, {"name": "ประเด็นตัวอย่าง"}),
    ("guideline", "issue", {"name": "แนวทางตัวอย่าง"}),
    ("indicator", "issue", {"name": "ตัวชี้วัดตัวอย่าง", "values": [{"year": 2028, "target": "2.5"}]}),
    ("project_set", None, {"name": "ชุดโครงการตัวอย่าง"}),
    ("project", "project_set", {"name": "โครงการตัวอย่าง", "links": [{"kind": "indicator", "uid": "indicator"}]}),
    ("activity", "project", {"name": "กิจกรรมตัวอย่าง", "money": [{"year": 2028, "satang": 10**8, "stage": "asked"}]}),
)


def styles_for(session: Session, document: Document, *, at: dt.datetime | None = None) -> list[DocumentStyle]:
    """Return the version in force for a plan, now or at the time `at`, followed by the fallback versions."""
    applicable = _select_applicable_versions(document.unit, session.get_one(Cycle, document.cycle_id).fiscal_year)
    newest = (applicable if at is None else applicable.where(Template.at <= at)).limit(_MAX_CUSTOM_VERSIONS)
    return [*(load_style(session, template) for template in session.scalars(newest).all()), DocumentStyle()]


def with_chosen_digits(session: Session, edition: Edition, styles: Sequence[DocumentStyle]) -> Sequence[DocumentStyle]:
    """Apply the digits that the plan's unit has chosen. A sealed edition keeps the choice made before its sealing."""
    unit = session.get_one(Document, edition.document_id).unit
    choices = select(Letterhead.book_digits).where(Letterhead.unit == unit)
    if edition.sealed_at:
        choices = choices.where(Letterhead.at <= edition.sealed_at)
    digits = session.scalar(choices.order_by(Letterhead.id.desc()).limit(1))
    return [replace(style, digits=Digits(digits)) for style in styles] if digits else styles


def style_in_force(session: Session, unit: str, year: int) -> DocumentStyle:
    """Return the version in force for a fiscal year and unit. An empty `unit` means all units."""
    template = session.scalar(_select_applicable_versions(unit, year).limit(1))
    return DocumentStyle() if template is None else load_style(session, template)


def add_version(session: Session, template: Template, *, actor: Actor, now: dt.datetime) -> None:
    """Put a new version in force."""
    enforce_two_person_rule(session, actor, "forms")
    template.actor = actor.id
    template.capacity = actor.capacity
    template.at = now
    session.add(template)


def cycle_names_by_version(session: Session, templates: Sequence[Template]) -> dict[str, list[str]]:
    """Return the names of the recent cycles for which each version is in force.

    A version is in force either for its own unit, or for all units that have no version of their own.
    """
    cycle_query = select(Cycle).where(Cycle.state != CycleState.REGISTERED)
    cycles = session.scalars(
        cycle_query.order_by(Cycle.fiscal_year.desc(), Cycle.id.desc()).limit(_RECENT_CYCLES)
    ).all()
    names_by_version: dict[str, list[str]] = {}
    for unit in {"", *(template.unit for template in templates)}:
        for cycle in reversed(cycles):
            in_force = session.execute(
                _select_applicable_versions(unit, cycle.fiscal_year)
                .with_only_columns(Template.id, Template.unit)
                .limit(1)
            ).first()
            if (in_force.unit if in_force else "") == unit:
                names_by_version.setdefault(str(in_force.id) if in_force else BUILTIN_FORMS_VERSION, []).append(
                    cycle.name
                )
    return names_by_version


def _select_applicable_versions(unit: str, year: int) -> Select[Template]:
    """Return a query for a year's versions in order of precedence, with the unit's own versions first."""
    covers_year = (Template.from_year <= year, func.coalesce(Template.to_year, year) >= year)
    precedence = (Template.unit.desc(), Template.from_year.desc(), Template.id.desc())
    return select(Template).where(Template.unit.in_(("", unit)), *covers_year).order_by(*precedence)


def load_style(session: Session, template: Template) -> DocumentStyle:
    """Return the style of a version, with the font files that existed when the version was created."""
    files = select(Font.body).where(Font.family == template.font, Font.at <= template.at).order_by(Font.sha256)
    return DocumentStyle(
        version=str(template.id or 0),
        layout=template.layout or shipped_layout(),
        letters=template.letters or shipped_letters(),
        source=template.source or shipped_source(),
        digits=Digits(template.digits),
        money=MoneyUnit(template.money),
        font=template.font,
        font_files=() if template.font == BUNDLED_FONT else tuple(session.scalars(files)),
    )


def render_sample(style: DocumentStyle, day: dt.date, *, sealed: bool, form: Format | BookFormat = Format.PDF) -> bytes:
    """Render a small sample plan with a version.

    Raises:
        NotPrinted: The version's layout or template fails.
    """
    years = {"first_year": 2028, "last_year": 2032, "fiscal_year": 2028}
    objects = [
        {"uid": kind, "kind": kind, "parent": parent, "derived_from": None, "body": body}
        for kind, parent, body in _SAMPLE
    ]
    frame = {"plan": "sample", "unit": "sample", "level": "province", **years}
    code = "0" if sealed else ""
    imprint = Imprint(title="แผนตัวอย่าง", unit="จังหวัดตัวอย่าง", edition=1, day=day, code=code, address=code)
    file = orjson.dumps({"schema": SCHEMA, "frame": frame, "objects": objects})
    return (
        render_forms(form, file, imprint, style)
        if isinstance(form, Format)
        else render_book(file, imprint, style)[form]
    )


def ensure_printable(style: DocumentStyle, day: dt.date) -> None:
    """Print samples of a version, and raise `NotPrinted` if one fails.

    Success is cached, so a caller can do this slow check before the transaction in which a command repeats it.
    """
    if _checked_styles.get(style):
        return
    parse_letter_layout(style.letters)
    for sealed in (False, True):
        render_sample(style, day, sealed=sealed)
    if style.source != shipped_source():
        # A custom PDF template need not support books and letters.
        if style.supports_books:
            render_sample(style, day, sealed=True, form=BookFormat.PDF)
        if style.supports_letters:
            render_letter(Format.PDF, sample_facts(LetterKind.ANSWERS, day), style)
    _checked_styles.put(style, day)


def require_no_newer_version(session: Session, newest_seen: int, *, by: str) -> None:
    """Make other administrators wait, and raise `FormsChanged` if somebody else has added a later version."""
    lock_administration(session)
    if (session.scalar(select(func.max(Template.id)).where(Template.actor != by)) or 0) > newest_seen:
        raise FormsChanged


def list_versions(session: Session) -> Sequence[Template]:
    """Return the newest versions of the installation."""
    return session.scalars(select(Template).order_by(Template.id.desc()).limit(MAX_LISTED_VERSIONS)).all()


def list_font_families(session: Session) -> list[str]:
    """Return the fonts that a version may name, the bundled one first."""
    return list(dict.fromkeys([BUNDLED_FONT, *session.scalars(select(Font.family).order_by(Font.family))]))


def store_font(session: Session, body: bytes, family: str, *, now: dt.datetime) -> bool:
    """Store a font file. The font is not used until a version names it.

    Return False if the installation already has this file.

    Raises:
        FontRefused: The installation already has the maximum number of font files.
    """
    sha256 = hashlib.sha256(body).hexdigest()
    if session.get(Font, sha256) is not None:
        return False
    if (session.scalar(select(func.count()).select_from(Font)) or 0) >= MAX_FONTS:
        raise FontRefused(f"Expected at most {MAX_FONTS} files of fonts, but there would be more.")
    session.add(Font(sha256=sha256, family=family, body=body, at=now))
    return True
