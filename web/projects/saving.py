"""One save of a project's page, as the workspace saves its forms: merged by field with what stands now."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from functools import cache
from http import HTTPStatus
from typing import cast

from flask import flash, jsonify, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import reading, transact
from web.core.http.request_limits import takes_long_form
from web.core.route_guards import signed_in
from web.projects.blueprint import blueprint
from web.projects.changing import write
from web.projects.fields import fields_of
from web.projects.project import clashes_in_words, page, project_of
from web.projects.slots import gathered, slots_in, spread
from web.projects.space import space_around
from web.text.formatting import clock_time
from web.text.lists import year_words
from web.writing.views import gone, plan_of
from workflows.content.editing.merging_save import Outcome, Sent, but
from workflows.content.kinds import Project
from workflows.content.matching import Surroundings
from workflows.content.merging import Clash, Merged, merge, years_conflict
from workflows.content.tree import Item
from workflows.content.values import Kind
from workflows.content.working_copy import writing_parts


@blueprint.post("/projects/<uid>")
@signed_in
@takes_long_form
def save(cycle: str, unit: str, uid: str) -> Response:
    """Save the form; the page's script is told how it goes on, a browser without one gets the page."""
    key, sent = plan_of(cycle, unit), Sent.of(request.form)
    outcome, now = transact(lambda uow: (_saved(uow, key, uid, sent), uow.now))
    is_script, said = request.accept_mimetypes.best == "application/json", _("Saved at %(time)s", time=clock_time(now))
    if outcome is None:
        return gone(cycle, unit, sent, is_script=is_script)
    both = ""
    if outcome.clashes:
        with reading() as read:
            space, office = space_around(read, cycle, unit, uid)
            clashing = clashes_in_words(read, space, outcome)
            if not is_script:
                shown = page(read, space, office, project_of(space, uid), focus=uid, left=outcome, clashing=clashing)
                return make_response(shown, HTTPStatus.CONFLICT)
            both = render_template("writing/_clashes.html", **clashing)
    if is_script:
        return jsonify(values=outcome.values, base=outcome.base, behind=outcome.behind, clashes=both, said=said)
    flash(said, "done")
    return redirect(url_for("projects.show", cycle=cycle, unit=unit, uid=uid), code=303)


def _saved(uow: UnitOfWork, plan_key: str, uid: str, sent: Sent) -> Outcome | None:
    """Save all that nobody else has changed otherwise; None where the project has been removed."""
    with writing_parts(uow, plan_key) as copy:
        item = copy.find(uid)
        if item is None or not isinstance(item.body, Project):
            return None
        project, slots = cast("Item[Project]", item), slots_in(sent.base)
        content = copy.part(uid)
        blank = next((name.partition(":")[0] for name in slots if ":" in name), "")
        theirs = dict.fromkeys(slots, "") | fields_of(content, project, blank=blank)
        base, yours = gathered(slots, sent.base), gathered(slots, sent.values)
        for name in _names(slots):  # who types over the name that it was lent meanwhile has no rival
            if not base[name] and yours[name] and theirs[name] == theirs.get("name"):
                base[name] = theirs[name]
        merged, questions = _merge(base, yours, theirs, sent.chosen)
        merged = replace(merged, kept={**merged.kept, **_lent_name(merged.kept, theirs)})
        if changed := {name: text for name, text in merged.kept.items() if text != theirs[name]}:
            write(copy, content, project, changed, cache(lambda: Surroundings.of(uow.session, copy.frame.unit)))
    return Outcome(
        uid,
        Kind.PROJECT,
        values=spread(slots, but(merged.kept, yours, merged.clashes), sent.values),
        base=spread(slots, but(merged.kept, base, merged.clashes), sent.values),
        behind=spread(slots, but(yours, base, merged.clashes), sent.values),
        clashes=questions,
    )


def _merge(
    base: Mapping[str, str], yours: Mapping[str, str], theirs: Mapping[str, str], chosen: Collection[str]
) -> tuple[Merged[str], list[Clash[str]]]:
    """Return the merged fields and the questions to ask. An activity whose money has moved gets one for all years."""
    merged = merge(base, yours, theirs, chosen)
    kept, unsaved, questions = merged.kept, [], merged.clashes
    for key in dict.fromkeys(name.rpartition(".")[0] for name in base if ":money." in name):
        names = sorted(name for name in theirs if name.startswith(f"{key}."))
        was, mine, saved = ({name: side.get(name, "") for name in names} for side in (base, yours, theirs))
        if years_conflict(was, mine, saved):
            clash = Clash(key, _by_year(mine), _by_year(saved))
            questions = [one for one in questions if one.key not in names]
            kept |= mine if clash.is_chosen("yours", chosen) else saved
            if not any(clash.is_chosen(side, chosen) for side in ("yours", "theirs")):
                questions.append(clash)
                unsaved += [Clash(name, mine[name], saved[name]) for name in names]
    return Merged(kept, [*questions, *unsaved]), questions


def _by_year(money: Mapping[str, str]) -> str:
    return "\n".join(f"{year_words(int(name.rpartition('.')[2]))}: {text}" for name, text in money.items() if text)


def _lent_name(kept: Mapping[str, str], before: Mapping[str, str]) -> dict[str, str]:
    """Return the project's name for its only activity, where that has had none."""
    used = {f"{name.partition(':')[0]}:name" for name, text in kept.items() if ":" in name and text}
    nameless = [name for name in used if name in kept and not kept[name] and not before[name]]
    return dict.fromkeys(nameless, kept.get("name", "")) if len(used) == 1 else {}


def _names(fields: Iterable[str]) -> list[str]:
    return [name for name in fields if name.endswith(":name")]
