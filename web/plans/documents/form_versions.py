"""The page on which administrators make a new version of the forms, and add the font of an office.

The forms are the official documents that are generated from a plan. A version (`Template`) has three editable texts:
the forms' `layout`, the layout of `letters`, and the Typst `source`. An empty text means the built-in ("shipped") one.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from flask import abort, flash, make_response, redirect, render_template, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_or_new_reading, reading, transact
from saanphaen.web.core.display.change_authors import describe_authors
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.forms.change_commands import register_change_command, register_value_kind, submit_change
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.forms.repair_fields import reason_problem
from saanphaen.web.core.http.uploads import scan_problem
from saanphaen.web.core.inputs import Action, Code, Flag, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor, requires_role
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.years import format_year
from saanphaen.web.plans.documents.page import describe_rendering_error
from saanphaen.web.plans.documents.previews import LETTERS, SAMPLES, plans_to_preview, preview
from saanphaen.web.plans.documents.views import blueprint
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.years import parse_year
from saanphaen.workflows.organization.approvals.change_queries import get_change
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.plans.documents import form_versions
from saanphaen.workflows.plans.documents.errors import LAYOUT_ERROR_PREFIXES, FontRefused, FormsChanged, NotPrinted
from saanphaen.workflows.plans.documents.form_commands import MAX_SOURCE_LENGTH, YEARS, AddFormVersion
from saanphaen.workflows.plans.documents.models import Template
from saanphaen.workflows.plans.documents.official_letters.added_fields import (
    added_field_names,
    require_known_added_fields,
)
from saanphaen.workflows.plans.documents.rendering.layout import BOOK, fields_by_section
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import (
    ADDED_FIELD,
    fields_by_letter,
    parse_letter_layout,
    with_added_field,
)
from saanphaen.workflows.plans.documents.rendering.pdf import read_font_family
from saanphaen.workflows.plans.documents.rendering.style import (
    BUILTIN_FORMS_VERSION,
    BUNDLED_FONT,
    Digits,
    DocumentStyle,
    MoneyUnit,
    shipped_book,
    shipped_layout,
    shipped_letters,
    shipped_source,
)
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn

_DIGITS: Final[Mapping[str, LazyString]] = {Digits.THAI: _l("Thai digits"), Digits.ARABIC: _l("Arabic digits")}
_MONEY: Final[Mapping[str, LazyString]] = {
    MoneyUnit.BAHT: _l("In baht"),
    MoneyUnit.MILLIONS: _l("In millions of baht, to four places"),
}
_FIELDS: Final = ("unit", "from_year", "to_year", "digits", "money", "font", "layout", "letters", "source", "note")
_YEARS: Final = frozenset(map(str, YEARS))
_BUILTIN_TEXTS: Final = {"layout": shipped_layout, "letters": shipped_letters, "source": shipped_source}
_LABELS: Final = {
    "scope": _l("Applies to"),
    "digits": _l("Digits"),
    "money": _l("Amounts"),
    "font": _l("Font"),
    "layout": _l("Layout"),
    "letters": _l("Letters and minutes"),
    "source": _l("PDF template"),
}

# Register how a requested version is described to the administrator who approves it.
register_change_command(AddFormVersion, subject=lambda read, command: _describe_version(command.template(read.now)))
register_value_kind("form_field", lambda _read, name: _LABELS[name])
register_value_kind("form_years", lambda _read, years: _years(*years.split("-")))
register_value_kind("digits", lambda _read, code: _DIGITS[code])
register_value_kind("money_unit", lambda _read, code: _MONEY[code])
register_value_kind("line", lambda _read, number: _("line %(number)s", number=number))


class VersionQuery(Query):
    """The change request or the version with which the editor starts."""

    request_id = Parameter(int, name="asked")
    source_id = Parameter(str, name="from")


class EditorAction(Action):
    """The requested preview, and the newest version that the editor showed."""

    sample = Code()
    add_field = Flag()  # Only add the chosen field to the wording, and show the editor again.
    seen = Parameter(int)


@blueprint.get("/forms")
@requires_admin_or_auditor
@describe_route(_l("Form versions"), expect.ADMINS_AND_AUDITORS, heading="administration")
def index() -> str:
    """List the versions with a form for a new one, prefilled from the newest, a chosen or a requested version."""
    if (number := VersionQuery().request_id) is None:
        return _page(_initial_fields(), {})
    with reading() as read:
        change = get_change(read.session, number)
        command = command_of(change) if change.kind == AddFormVersion.kind else None
        if not isinstance(command, AddFormVersion):
            abort(404)
        fields = _fields_of(command.template(read.now))
    return _page(fields | {"asked": str(number)}, {})


def _fields_of(version: Template) -> dict[str, str]:
    fields = normalize_fields({name: str(getattr(version, name) or "") for name in _FIELDS})
    return fields | {name: getattr(version, name) or shipped() for name, shipped in _BUILTIN_TEXTS.items()}


def form_version_command(fields: Mapping[str, str]) -> AddFormVersion:
    """Return the command that adds a version with these fields. A text that equals the shipped one is not stored."""
    custom = {
        name: "" if fields[name].strip() == shipped().strip() else fields[name]
        for name, shipped in _BUILTIN_TEXTS.items()
    }
    first, last = (int(_typed_year(fields[name]) or 0) for name in ("from_year", "to_year"))
    return AddFormVersion(
        unit=fields["unit"],
        from_year=first,
        to_year=last or None,
        digits=fields["digits"],
        money=fields["money"],
        font=fields["font"],
        reason=fields["note"],
        **custom,
    )


def normalize_fields(submitted: Mapping[str, str]) -> dict[str, str]:
    """Return every field of the form, with defaults for the missing ones and Unix line ends."""
    defaults = {"letters": shipped_letters(), **dict.fromkeys(("letter", "added_to"), str(LetterKind.DATA_REQUEST))}
    # "plan" and "letter" select a preview, and "seen" is the ID of the newest version that the page showed.
    names = (*_FIELDS, "plan", "letter", "added_field", "added_to", "asked", "seen")
    return {name: submitted.get(name, defaults.get(name, "")).replace("\r\n", "\n") for name in names}


def _initial_fields() -> dict[str, str]:
    with reading() as read:
        versions = form_versions.list_versions(read.session)
        year = to_buddhist_year(day_of(read.now).year)
    source_id = VersionQuery().source_id
    default = Template(unit="", from_year=year, digits=Digits.THAI, money=MoneyUnit.BAHT, font=BUNDLED_FONT)
    source = next((version for version in versions if source_id in {None, str(version.id)}), default)
    fields = _fields_of(source)
    if f"[{BOOK}]" not in fields["layout"]:
        fields["layout"] += shipped_book()
    return fields | {name: format_year(fields[name]) for name in ("from_year", "to_year")} | {"note": ""}


@blueprint.post("/forms")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Put a new version of the forms in force"), expect.ADMINS.checked, heading="administration")
def save() -> Response:
    """Test a new version, then preview a document with it or put it in force. Errors name the faulty line."""
    fields = normalize_fields(request.form)
    sample = next((form for form in SAMPLES if EditorAction().sample == form), None)
    with reading() as read:
        if problems := _problems(read, fields, needs_note=sample is None and not EditorAction().add_field):
            return make_response(_page(fields, problems), 422)
        if fields["added_field"]:
            letters = with_added_field(fields["letters"], LetterKind(fields["added_to"]), fields["added_field"])
            fields |= {"letters": letters, "letter": fields["added_to"], "added_field": ""}
        if EditorAction().add_field:
            return make_response(_page(fields, {}))
        command = form_version_command(fields)
        style = form_versions.load_style(read.session, command.template(read.now))
        day = day_of(read.now)
    return _preview_or_submit(fields, command, style, sample, day)


def _preview_or_submit(
    fields: dict[str, str], command: AddFormVersion, style: DocumentStyle, sample: str | None, day: dt.date
) -> Response:
    try:
        parse_letter_layout(style.letters)
        with reading() as read:
            require_known_added_fields(read, style.letters)
    except NotPrinted as error:
        return _template_error_response(fields, "letters", error)
    try:
        if sample is not None:
            result = preview(style, sample, plan=fields["plan"], kind=LetterKind(fields["letter"]), day=day)
            return make_response(_page(fields, {"plan": result}), 422) if isinstance(result, str) else result
        with printing_turn():
            form_versions.ensure_printable(style, day)
    except NotPrinted as error:
        return _template_error_response(fields, "layout" if error.trouble in LAYOUT_ERROR_PREFIXES else "source", error)
    try:
        submit_change(lambda uow: _ensure_latest_seen(uow, command))
    except FormsChanged as changed:
        return make_response(_page(fields | {"seen": ""}, {"versions": specific_error_message(changed)}), 409)
    flash(_("Saved. It applies to editions that are submitted, and tasks that are finished, from now on."), "done")
    return redirect(url_for("documents.index"), code=303)


def _ensure_latest_seen(uow: UnitOfWork, command: AddFormVersion) -> AddFormVersion:
    """Return the command, after checking that its author has seen any version that a colleague added.

    A new version replaces the earlier one entirely.
    """
    if (seen := EditorAction().seen) is not None:
        form_versions.require_no_newer_version(uow.session, seen, by=uow.actor.id)
    return command


def _template_error_response(fields: Mapping[str, str], name: str, error: NotPrinted) -> Response:
    line = "".join(fields[name].split("\n")[error.line - 1 : error.line]) if error.line else ""
    message = describe_rendering_error(
        error.trouble, error.said, error.line, of_letters=name == "letters", word=error.word
    )
    return make_response(_page(fields, {name: message}, line), 422)


@blueprint.post("/forms/fonts")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Add a font file"), expect.ADMINS.checked, heading="administration")
def add_font() -> Response:
    """Store a font file, so that a version can use it."""
    upload = request.files.get("file")
    body = upload.read(form_versions.MAX_FONT_BYTES + 1) if upload is not None else b""
    if upload is not None and (problem := scan_problem(upload.filename or "", body)):
        return make_response(_page(_initial_fields(), {"file": problem}), 422)
    try:
        family, is_new = _store_font(body)
    except FontRefused as refused:
        return make_response(_page(_initial_fields(), {"file": specific_error_message(refused)}), 422)
    confirm_outcome(is_new, _("The font “%(name)s” can now be chosen for a new version.", name=family))
    return redirect(url_for("documents.index"), code=303)


def _store_font(body: bytes) -> tuple[str, bool]:
    if not 0 < len(body) <= form_versions.MAX_FONT_BYTES:
        raise FontRefused
    with printing_turn():
        family = read_font_family(body)
    is_new = transact(lambda uow: form_versions.store_font(uow.session, body, family, now=uow.now))
    return family, is_new


def _choices(read: Reading) -> dict[str, Mapping[str, object]]:
    units = {
        code: name for code, name in served_area_choices(clusters_too=True) if code in provinces() or code in clusters()
    }
    fonts = {name: name for name in form_versions.list_font_families(read.session)}
    style_choices = {"digits": _DIGITS, "money": _MONEY, "font": fonts}
    return {
        "unit": {"": _("the whole country"), **units},
        **style_choices,
        "plan": plans_to_preview(read),
        "letter": LETTERS,
        "added_field": {"": "—", **{name: name.removeprefix(ADDED_FIELD) for name in added_field_names(read)}},
        "added_to": LETTERS,
    }


def _problems(read: Reading, fields: Mapping[str, str], *, needs_note: bool) -> dict[str, str]:
    problems = {
        name: _("Choose an item from the list.")
        for name, options in _choices(read).items()
        if fields[name] not in options
    }
    first = _typed_year(fields["from_year"])
    last = _typed_year(fields["to_year"])
    if first not in _YEARS:
        problems["from_year"] = _("Enter a fiscal year, such as 2028.")
    elif last and (last not in _YEARS or last < first):
        problems["to_year"] = _("Enter a year from %(year)s on, or leave this empty.", year=format_year(first))
    for name in _BUILTIN_TEXTS:
        if not fields[name].strip() or len(fields[name]) > MAX_SOURCE_LENGTH:
            problems[name] = _("A template has between 1 and 100,000 characters.")
    if needs_note and (problem := reason_problem(fields["note"].strip())):
        problems["note"] = problem
    return problems


def _typed_year(text: str) -> str:
    """Return a year of either era in the Buddhist era, and any other text for the caller to refuse."""
    year = parse_year(text)
    return canonical(text) if year is None else str(to_buddhist_year(year))


def _years(first: int | str, last: int | str | None) -> str:
    if last:
        return str(
            _(
                "for the cycles of fiscal years %(first)s to %(last)s",
                first=format_year(first),
                last=format_year(last),
            )
        )
    return str(_("from the cycles of fiscal year %(year)s", year=format_year(first)))


def _describe_version(version: Template) -> str:
    parts = (
        area_name(version.unit) if version.unit else _("the whole country"),
        _years(version.from_year, version.to_year),
        version.font,
        _DIGITS[version.digits],
        _MONEY[version.money],
        _("with a custom layout") if version.layout else "",
        _("with custom letters") if version.letters else "",
        _("with a custom template") if version.source else "",
    )
    return " · ".join(filter(None, map(str, parts)))


def _page(fields: Mapping[str, str], problems: Mapping[str, str], faulty_line: str = "") -> str:
    with current_or_new_reading() as read:
        versions = form_versions.list_versions(read.session)
        names = describe_authors(
            read.session, ["forms"], {(version.actor, version.at, version.request_id) for version in versions}
        )
        listed = [
            (
                version,
                _describe_version(version),
                names.get((version.actor, version.at, version.request_id), version.actor),
            )
            for version in versions
        ]
        choices = _choices(read)
        added = [name for name in choices["added_field"] if name]
        cycles = form_versions.cycle_names_by_version(read.session, versions)
    return render_template(
        "documents/index.html",
        versions=listed,
        builtin_version=BUILTIN_FORMS_VERSION,
        choices=choices,
        typed=fields,
        seen=fields["seen"] or max((version.id for version in versions), default=0),
        problems=problems,
        faulty=faulty_line,
        printed_fields=[name.removeprefix(ADDED_FIELD) for name in added if f"{{{name}}}" in fields["letters"]],
        formats=SAMPLES,
        cycles=cycles,
        fields=fields_by_section(),
        letter_fields=fields_by_letter()
        | ({_("Fields that your office has added to task forms"): added} if added else {}),
    )
