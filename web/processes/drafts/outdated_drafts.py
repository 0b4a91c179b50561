"""A version has come into force since a draft was begun: the two are merged, or what is undone is confirmed by name."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from engine import Draft, InvalidArgument, Overtaken, ProcessDefinition, UnitOfWork, form_ids
from web.core.composition import Reading
from web.processes.changes.diagram import Sentence
from web.processes.changes.drafts import changes_of
from web.processes.changes.versions import changes_between
from web.processes.text.diagrams import names_in, used_at
from web.processes.text.forms import form_title
from workflows.simulation.test_runs.scenarios import take_over_scenarios


@dataclass(frozen=True, slots=True)
class Meanwhile:
    """What the newer version has brought, and where the draft has changed the same."""

    newer: ProcessDefinition
    brought: Sequence[Sentence]
    same: Sequence[str]  # by name
    undone_there: Sequence[Sentence]  # what happens to the newer version where the draft's changes are kept


def meanwhile_of(read: Reading, draft_id: int) -> Meanwhile | None:
    """Return in words what has overtaken a draft; None where nothing has."""
    found = read.proposals.overtaken(draft_id)
    if found is None:
        return None
    before = read.deployments.bundle(found.base.id)
    if found.ancestor is not None:
        bundles = read.drafts.bundles(draft_id, instead=found.ancestor)
        before = next((one for one in bundles if one.process.id == found.base.key), before)
    brought = changes_between(read, before, read.deployments.bundle(found.newer.id))
    if not found.clashes:
        return Meanwhile(found.newer, brought, (), ())
    undone = changes_of(read, draft_id, found.merged, found.own_first)
    return Meanwhile(found.newer, brought, _same(found), undone)


def catch_up(uow: UnitOfWork, draft_id: int, revision: int, said: Mapping[str, str]) -> Draft:
    """Bring a draft up to the version in force as its page was answered; the history names what that undoes.

    Raises:
        InvalidArgument: Nothing is chosen where both changed the same, or undoing is not confirmed.
    """
    keep, newer = said.get("keep", ""), said.get("newer", "")
    found, note, newer_id = meanwhile_of(uow, draft_id), "", 0
    if found is not None and newer == str(found.newer.id):
        note, newer_id = _("version %(number)s", number=found.newer.version), found.newer.id
        if keep == "whole" or (keep == "own" and found.same):
            if not said.get("undo"):
                raise InvalidArgument("Expected a confirmation of what is undone, but there is none.", field="keep")
            lines = [one.text for one in (found.brought if keep == "whole" else found.undone_there)]
            note = "\n".join([note, *(lines or found.same)])
    draft = uow.proposals.catch_up(draft_id, revision=revision, newer_id=newer_id, keep=keep, note=note)
    if keep != "whole":
        take_over_scenarios(uow, draft)
    return draft


def _same(found: Overtaken) -> list[str]:
    files = {**found.merged, **found.own_first}
    names = names_in(found.merged) | names_in(found.own_first)
    forms = {file: form_title(key, used_at(files, "form").get(key, ())) for key, file in form_ids(files).items()}
    same = [*(names[key] for key in found.parts if names.get(key)), *(forms.get(one, one) for one in found.whole_files)]
    return list(dict.fromkeys(same)) or [_("the same part of the diagram")]
