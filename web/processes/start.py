"""Somebody starts a process of the installation's own: for a unit, and under a subject that its tasks show."""

from __future__ import annotations

import secrets
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import Process, ProcessDefinition, TaskFilter, UnitOfWork
from web.core.composition import Reading, reading, reading_at_hand, transact
from web.core.forms.page_forms import choice_field, choices, page_form, schema, text_field
from web.core.http.double_submit import key_of
from web.core.permissions.installation_scope import served_choices
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm, TaskForm
from web.core.task_panels.registry import Subject
from web.core.text.translated_names import translated
from web.processes.blueprint import blueprint
from web.processes.text.choices import MOST_CHOICES
from workflows.core.process_ids import SHIPPED
from workflows.organization.custom_cases import (
    LONGEST_SUBJECT,
    Matter,
    areas_for,
    offices_for,
    read_key,
    start_matter,
    starters_area,
)
from workflows.organization.geography import NATION
from workflows.organization.translations.catalogue import is_generated_subject


@dataclass(frozen=True, slots=True)
class Startable:
    """A process that the present person may start, with the names of the areas for which, by their codes."""

    definition: ProcessDefinition
    process: Process
    areas: Mapping[str, str]


@blueprint.get("/start")
@signed_in
def new_matter() -> str:
    """List what somebody may start; with a process and its area, ask what it is about."""
    with reading() as read:
        every = _all(read)
        if not request.args.get("process"):
            return _list(every)
        found, area = _chosen(every, request.args)
        if found is None:
            abort(404)
        if not area:
            return _list([found])
        form, known = _form(read, found, area)
        return _page(found, area, form.open(known))


@blueprint.post("/start")
@signed_in
def start() -> Response | tuple[str, int]:
    """Start it, and lead to its first task where that is the person's own."""
    with reading() as read:
        every = _all(read)
        found, area = _chosen(every, request.form)
        if found is None or not area:
            flash(_("Choose one of the processes that you may start."), "late")
            return _list(every), 422
        form, known = _form(read, found, area)
        bound = form.submit(known, request.form.to_dict(flat=False))
        if bound.errors:
            return _page(found, area, bound), 422
    matter = Matter(found.definition.key, str(bound.values["subject"]), area, str(bound.values.get("office") or ""))
    once = key_of(current_user.person_id, request.form.get("once"), matter)

    def begin(uow: UnitOfWork) -> str:
        run = start_matter(uow, matter, once=once)
        for first in uow.tasks.find(TaskFilter(instance_id=run.id, actor=uow.actor), limit=1):
            if uow.tasks.refusal("claim", first, uow.actor) is None:
                uow.tasks.claim(first.id)
        return run.id

    run = transact(begin)
    with reading() as read:
        own = read.tasks.find(TaskFilter(instance_id=run, actor=current_user.actor), limit=1)
    number = _("case %(id)s", id=run)
    if own:
        flash(f"{_('Started. Its first task is yours.')} ({number})", "done")
        return redirect(url_for("tasks.show", task_id=own[0].id), code=303)
    flash(f"{_('Started. Its first task has gone to whoever is responsible.')} ({number})", "done")
    return redirect(url_for("processes.new_matter"), code=303)


def startable(read: Reading, definition: ProcessDefinition) -> Startable | None:
    """Return for which areas the present person may start a version; None where for none."""
    process = read.deployments.process(definition.id)
    areas = set(areas_for(process, current_user.actor.groups))
    names = dict(served_choices(clusters_too=True)) if areas else {}
    named = {code: name for code, name in names.items() if code in areas}
    if NATION in named:
        named[NATION] = names.get(starters_area(process, current_user.actor.groups), named[NATION])
    return Startable(definition, process, named) if named else None


@blueprint.app_template_global()
def may_start_cases() -> bool:
    """Tell whether the present person may start any process."""
    with reading_at_hand() as read:
        return bool(_all(read))


def name_matters(_read: Reading, keys: Sequence[str], /, *, linked: bool) -> Mapping[str, Subject]:  # noqa: ARG001
    """Name matters by their subjects (web.panels.SubjectFinder)."""
    return {key: _subject(*found) for key in keys if (found := read_key(key))}


def _subject(title: str, unit: str) -> Subject:
    """Translate a title that the application generated. One that somebody typed stays as it is."""
    return Subject(translated(title) if is_generated_subject(title) else title, translated(unit))


def _all(read: Reading) -> list[Startable]:
    definitions = read.deployments.find(latest_only=True, limit=MOST_CHOICES)
    found = (startable(read, definition) for definition in definitions if definition.key not in SHIPPED)
    return [one for one in found if one is not None]


def _chosen(every: Sequence[Startable], sent: Mapping[str, str]) -> tuple[Startable | None, str]:
    """Return the process that is asked for, and the area: the only one, else the one that is named, if it can be."""
    found = next((one for one in every if one.definition.key == sent.get("process")), None)
    if found is None:
        return None, ""
    area = sent.get("unit") or (next(iter(found.areas)) if len(found.areas) == 1 else "")
    return found, area if area in found.areas else ""


def _form(read: Reading, found: Startable, area: str) -> tuple[TaskForm, dict[str, object]]:
    hint = _("Every task of this case shows it.")
    fields = [text_field("subject", _("Subject of the case"), hint=hint, longest=LONGEST_SUBJECT)]
    known: dict[str, object] = {}
    offices = offices_for(read.session, found.process, current_user.actor.groups, area)
    if offices is not None:
        fields.append(choice_field("office", _("Office that owns the case"), valuesKey="offices"))
        known["offices"] = choices([(one.code, translated(one.name_th)) for one in offices])
        known["office"] = offices[0].code if len(offices) == 1 else None
    return page_form(read, schema("matter", *fields)), known


def _list(every: Sequence[Startable]) -> str:
    return render_template("processes/matters.html", every=every)


def _page(found: Startable, area: str, form: BoundForm) -> str:
    return render_template("processes/matter.html", found=found, area=area, form=form, once=secrets.token_urlsafe(16))
