"""The forms that add, edit and remove an organisation, and that set the quotas."""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import reading, unit_of_work
from web.core.permissions.route_guards import signed_in
from web.participation.stakeholders import labels
from web.participation.stakeholders.layout import writable_frame
from workflows.participation.stakeholders import commands
from workflows.participation.stakeholders.queries import provinces_of
from workflows.participation.stakeholders.quotas import DEFAULTS, MAX_QUOTA, quotas_of, set_quotas


def add_routes(blueprint: Blueprint) -> None:
    """Add the forms to the register's blueprint."""
    for path, show, store in (("new", new, create), ("entries/<office>", edit, save), ("quotas", quotas, save_quotas)):
        blueprint.get(f"/<unit>/stakeholders/{path}")(show)
        blueprint.post(f"/<unit>/stakeholders/{path}")(store)
    blueprint.post("/<unit>/stakeholders/entries/<office>/remove")(remove)


@signed_in
def new(unit: str) -> str:
    """Ask for a new organisation."""
    frame = writable_frame(unit)
    with reading() as read:
        options = labels.options(provinces_of(read.session, unit, read.now))
    return render_template("stakeholders/entry.html", frame=frame, entry=None, options=options, may_rename=True)


@signed_in
def create(unit: str) -> Response:
    """Add an organisation."""
    with unit_of_work() as uow:
        entry = commands.add(uow, unit, _sent())
    return _done(unit, _("“%(name)s” is in the register.", name=entry.name))


@signed_in
def edit(unit: str, office: str) -> str:
    """Show an entry for editing."""
    frame = writable_frame(unit)
    with reading() as read:
        entry = commands.editable(read.session, unit, office)
        may_rename = commands.may_rename(read.session, entry)
    return render_template(
        "stakeholders/entry.html", frame=frame, entry=entry, options=labels.options([entry.province]),
        may_rename=may_rename, version=commands.version(entry),
    )  # fmt: skip


@signed_in
def save(unit: str, office: str) -> Response:
    """Change an entry."""
    with unit_of_work() as uow:
        commands.edit(uow, unit, office, _sent(), shown=request.form.get("version", ""))
    return _done(unit, _("Saved."))


@signed_in
def remove(unit: str, office: str) -> Response:
    """Take an organisation off the register."""
    with unit_of_work() as uow:
        commands.remove(uow, unit, office, reason=request.form.get("reason", ""))
    return _done(unit, _("Removed from the register"))


@signed_in
def quotas(unit: str) -> str:
    """Show the quotas."""
    frame = writable_frame(unit)
    with reading() as read:
        return render_template(
            "stakeholders/quotas.html", frame=frame, quotas=quotas_of(read.session, unit), most=MAX_QUOTA
        )


@signed_in
def save_quotas(unit: str) -> Response:
    """Store the quotas. An empty field means none."""
    typed = {key: request.form.get(key, "missing").strip()[:9] or "0" for key in DEFAULTS}
    with unit_of_work() as uow:
        set_quotas(uow, unit, {key: int(text) if text.isdecimal() else -1 for key, text in typed.items()})
    return _done(unit, _("Saved."))


def _sent() -> dict[str, str]:
    return {field: request.form.get(field, "") for field in labels.FIELDS}


def _done(unit: str, message: str) -> Response:
    flash(message, "done")
    return redirect(url_for(".register", unit=unit), 303)
