"""Handles a draft whose process has had a new version deployed since the draft was started.

The author either merges the two or confirms a list of the changes that the draft undoes. The engine calls such a draft
overtaken and previews the merge in two ways: the newer version wins conflicts in `merged`, and the draft wins them in
`own_first`.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.engine import Draft, InvalidArgument, Overtaken, ProcessDefinition, UnitOfWork, form_ids
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Action, Code, Flag
from saanphaen.web.processes.changes.diagram import ChangeDescription
from saanphaen.web.processes.changes.drafts import describe_draft_changes
from saanphaen.web.processes.changes.versions import changes_between
from saanphaen.web.processes.text.diagrams import element_names_in, step_names_by_setting
from saanphaen.web.processes.text.forms import form_title
from saanphaen.workflows.simulation.test_runs.scenarios import inherit_scenarios


@dataclass(frozen=True, slots=True)
class NewerVersion:
    """The changes in a version that is newer than a draft's base, and their conflicts with the draft."""

    newer: ProcessDefinition
    newer_changes: Sequence[ChangeDescription]
    conflicting_parts: Sequence[str]  # The names of the parts that both have changed.
    overwritten_changes: Sequence[ChangeDescription]  # The effect on the newer version if the draft wins the conflicts.


class MergeChoice(Action):
    """How the author brings a draft up to date."""

    keep = Code()  # "whole" keeps the draft without merging, and "own" lets it win the conflicts
    newer = Code()  # the ID of the version that the user saw
    undo = Flag()


def describe_newer_version(read: Reading, draft_id: int) -> NewerVersion | None:
    """Describe the version that was deployed after a draft was started, or return None if there is none."""
    overtaken = read.proposals.overtaken(draft_id)
    if overtaken is None:
        return None
    before = read.deployments.bundle(overtaken.base.id)
    if overtaken.ancestor is not None:
        bundles = read.drafts.bundles(draft_id, instead=overtaken.ancestor)
        before = next((bundle for bundle in bundles if bundle.process.id == overtaken.base.key), before)
    newer_changes = changes_between(read, before, read.deployments.bundle(overtaken.newer.id))
    if not overtaken.clashes:
        return NewerVersion(overtaken.newer, newer_changes, (), ())
    undone = describe_draft_changes(read, draft_id, overtaken.merged, overtaken.own_first)
    return NewerVersion(overtaken.newer, newer_changes, _conflict_names(overtaken), undone)


def update_outdated_draft(uow: UnitOfWork, draft_id: int, revision: int, choice: MergeChoice) -> Draft:
    """Update a draft to the current version as the user chose, and record any undone changes in its history.

    Raises:
        InvalidArgument: The user has not chosen how to resolve a conflict, or has not confirmed undoing changes.
    """
    keep = choice.keep
    newer = choice.newer
    newer_version = describe_newer_version(uow, draft_id)
    note = ""
    newer_id = 0
    if newer_version is not None and newer == str(newer_version.newer.id):
        note = _("version %(number)s", number=newer_version.newer.version)
        newer_id = newer_version.newer.id
        if keep == "whole" or (keep == "own" and newer_version.conflicting_parts):
            if not choice.undo:
                raise InvalidArgument("Expected a confirmation of what is undone, but there is none.", field="keep")
            lines = [
                change.text
                for change in (newer_version.newer_changes if keep == "whole" else newer_version.overwritten_changes)
            ]
            note = "\n".join([note, *(lines or newer_version.conflicting_parts)])
    draft = uow.proposals.catch_up(draft_id, revision=revision, newer_id=newer_id, keep=keep, note=note)
    if keep != "whole":
        inherit_scenarios(uow, draft)
    return draft


def _conflict_names(overtaken: Overtaken) -> list[str]:
    files = {**overtaken.merged, **overtaken.own_first}
    names = element_names_in(overtaken.merged) | element_names_in(overtaken.own_first)
    forms = {
        file: form_title(key, step_names_by_setting(files, "form").get(key, ()))
        for key, file in form_ids(files).items()
    }
    conflicts = [
        *(names[key] for key in overtaken.parts if names.get(key)),
        *(forms.get(file, file) for file in overtaken.whole_files),
    ]
    return list(dict.fromkeys(conflicts)) or [_("the same part of the diagram")]
