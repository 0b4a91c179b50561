"""Merges a newer deployed version into a draft, so that approving the draft reverts nothing unnoticed.

A draft is an editable copy of a process. It is "overtaken" when another version of its process is deployed after the
draft was created. "Catching up" is a three-way merge of that version into the draft, in which "own" is the draft's side
and "clashes" are conflicts.

An update draft holds a new release of a process that the application ships. Its `ancestor` is the earlier release from
which the customised version derives.
"""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from saanphaen.engine.bpmn.merging import merge_diagrams, touched_parts
from saanphaen.engine.drafts.form_merge import merge_forms
from saanphaen.engine.drafts.rows import DraftRows, to_draft
from saanphaen.engine.drafts.service import Drafts, diagrams_of
from saanphaen.engine.drafts.updates import load_update_source, store_update_source
from saanphaen.engine.errors import DeploymentRejected, DraftChanged, InvalidArgument
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.services.bundles import form_ids
from saanphaen.engine.services.deployments import Deployments
from saanphaen.engine.states import DraftState
from saanphaen.engine.views import Draft, Overtaken, ProcessDefinition

Files = Mapping[str, bytes]
_MAX_VERSIONS_SEARCHED: Final = 50
_OPEN_STATES: Final = (DraftState.EDITING, DraftState.PROPOSED, DraftState.APPROVED)


@dataclass(frozen=True, slots=True)
class _MergeResult:
    """The merged files, with the diagram parts and the whole files that had conflicts."""

    files: Files
    conflicting_parts: tuple[str, ...]
    conflicting_files: tuple[str, ...]


class DraftMerger:
    """Finds the version that has overtaken a draft, and merges it into the draft."""

    def __init__(self, tx: Transaction, deployments: Deployments, drafts: Drafts) -> None:
        self._tx = tx
        self._deployments = deployments
        self._drafts = drafts
        self._rows = DraftRows(tx)

    def overtaken(self, draft_id: int) -> Overtaken | None:
        """Return the newer version and a merge preview for an open draft. A rollback is never overtaken."""
        draft = self._drafts.get(draft_id)
        if draft.state not in _OPEN_STATES:
            return None
        if (base := self._base_of(draft)) is None:
            return self._overtaken_new_process(draft)
        source = load_update_source(self._tx, draft_id)
        ancestor = source.ancestor if source and not source.is_merged else None
        newer = self._deployments.latest(base.key)
        if ancestor is None and newer.bundle_hash == base.bundle_hash:
            return None
        draft_files = self._rows.files(draft_id)
        is_submitted = draft.state is not DraftState.EDITING and draft.base_id is not None
        # A submitted draft with exactly the files of an earlier version is a rollback. Its proposer counts as an
        # editor, which distinguishes it from an unedited copy of that version or an unedited update draft.
        if is_submitted and self._rows.editors(draft_id) and draft_files == self._deployments.files(base.id):
            return None
        file = self._diagram_of(draft_id, base.key)
        if file is None:  # the draft now contains a different process
            return None
        before = self._files_of(base, file) if ancestor is None else ancestor
        newer_files = self._files_of(newer, file)
        newer_wins, draft_wins = (
            _merge_files(before, draft_files, newer_files, own_wins=wins) for wins in (False, True)
        )
        parts = tuple(dict.fromkeys((*newer_wins.conflicting_parts, *draft_wins.conflicting_parts)))
        return Overtaken(base, newer, parts, newer_wins.conflicting_files, newer_wins.files, draft_wins.files, ancestor)

    def offer_update(self, definition_id: int, release: Files, *, ancestor: Files, title: str) -> Draft | None:
        """Create a draft that merges a new release into a customised version, unless nothing would change.

        This implements `Proposals.offer_update`.
        """
        if len(diagrams := diagrams_of(release)) != 1:
            raise InvalidArgument(f"Expected one diagram, but there are {len(diagrams)}.", field="files")
        current = self._files_of(self._deployments.get(definition_id), diagrams[0])
        if _are_equivalent(current, _merge_files(ancestor, release, current, own_wins=True).files, diagrams[0]):
            return None
        draft = self._drafts.create(release, title=title, base_id=definition_id, authors=())
        store_update_source(self._tx, draft.id, ancestor=ancestor, release=release)
        overtaken = self.overtaken(draft.id)
        if overtaken is None or overtaken.clashes:
            return draft
        return self.catch_up(draft.id, revision=draft.revision, newer_id=overtaken.newer.id, keep="", note="")

    def catch_up(self, draft_id: int, *, revision: int, newer_id: int, keep: str, note: str) -> Draft:
        """Merge the newer version into a draft. This implements `Proposals.catch_up`.

        `keep` names the side that wins conflicts, "newer" or "own". With "whole", the draft's files stay as they are.
        """
        check_permission(self._tx, "draft")
        row = self._rows.lock_unchanged(draft_id, revision, *_OPEN_STATES)
        overtaken = self.overtaken(draft_id)
        if overtaken is None or overtaken.newer.id != newer_id:
            raise DraftChanged(revision=row.revision)
        draft_files = self._rows.files(draft_id)
        files_by_choice = {"newer": overtaken.merged, "own": overtaken.own_first, "whole": draft_files}
        if keep not in files_by_choice and (keep or overtaken.clashes):
            raise InvalidArgument(
                f"Expected one of {', '.join(files_by_choice)} to be kept, but got {keep!r}.", field="keep"
            )
        discards_newer_changes = keep == "whole" or (keep == "own" and overtaken.clashes)
        if discards_newer_changes and not note.strip():
            raise InvalidArgument("Expected a note that names what is undone, but it is empty.", field="note")
        files = files_by_choice.get(keep, overtaken.merged)
        changes = {
            name: files.get(name) for name in {**draft_files, **files} if files.get(name) != draft_files.get(name)
        }
        self._rows.put_files(draft_id, changes, row.revision + 1)
        stays_proposed = row.state == str(DraftState.PROPOSED) and not discards_newer_changes and not overtaken.clashes
        self._rows.change(row, base_id=newer_id, state=row.state if stays_proposed else str(DraftState.EDITING))
        if not stays_proposed and row.state != str(DraftState.EDITING):
            self._rows.record_event(draft_id, "withdrawn", row.revision + 1)
        self._rows.record_event(
            draft_id, "undoes_newer" if discards_newer_changes else "merged", row.revision + 1, note
        )
        return to_draft(self._rows.read(draft_id))

    def _overtaken_new_process(self, draft: Draft) -> Overtaken | None:
        """Handle a draft of a new process whose ID has since been deployed. The two have no common ancestor."""
        versions = self._deployments.find(process_id=draft.process_id, limit=1) if draft.process_id else []
        file = self._diagram_of(draft.id, draft.process_id) if versions else None
        if file is None:
            return None
        draft_files = self._rows.files(draft.id)
        newer_files = self._files_of(versions[0], file)
        newer_wins, draft_wins = (_merge_files({}, draft_files, newer_files, own_wins=wins) for wins in (False, True))
        return Overtaken(versions[0], versions[0], (), newer_wins.conflicting_files, newer_wins.files, draft_wins.files)

    def _diagram_of(self, draft_id: int, process_id: str | None) -> str | None:
        return next((bundle.file for bundle in self._drafts.bundles(draft_id) if bundle.process.id == process_id), None)

    def _base_of(self, draft: Draft) -> ProcessDefinition | None:
        """Return a draft's base version. For imported files, it is the version that was current at the import."""
        if draft.base_id is not None:
            return self._deployments.get(draft.base_id)
        versions = self._deployments.find(process_id=draft.process_id, limit=_MAX_VERSIONS_SEARCHED)
        return next(
            (version for version in versions if draft.process_id and version.deployed_at <= draft.created_at), None
        )

    def _files_of(self, version: ProcessDefinition, diagram: str) -> Files:
        """Return a version's files as a new draft would get them, with the diagram named as in this draft."""
        other_files = {
            name: content for name, content in self._deployments.files(version.id).items() if name != version.file
        }
        return {**other_files, diagram: self._deployments.drawing(version.id)}


def _are_equivalent(before: Files, after: Files, diagram: str) -> bool:
    """Return whether two sets of files differ at most in the layout of their diagram."""
    if {**before, diagram: b""} != {**after, diagram: b""}:
        return False
    return all(part.only_moved for part in touched_parts(before[diagram], after[diagram], diagram))


def _merge_files(before: Files, draft_files: Files, newer_files: Files, *, own_wins: bool) -> _MergeResult:
    """Merge diagrams by step and forms by field. Any other file that both have changed is taken from one side."""
    files: dict[str, bytes] = {}
    conflicting_parts: list[str] = []
    conflicting_files: list[str] = []
    for name in sorted({*draft_files, *newer_files}):
        base_content = before.get(name)
        draft_content = draft_files.get(name)
        newer_content = newer_files.get(name)
        content = newer_content if draft_content == base_content else draft_content
        if len({base_content, draft_content, newer_content}) == 3:  # noqa: PLR2004 - all three differ
            merged = None
            if base_content and draft_content and newer_content and name in diagrams_of(draft_files):
                with suppress(DeploymentRejected):
                    merged = merge_diagrams(base_content, draft_content, newer_content, own_wins=own_wins, file=name)
            form = None
            if base_content and draft_content and newer_content and name.lower().endswith(".form"):
                form = merge_forms(base_content, draft_content, newer_content, own_wins=own_wins)
            if form is not None:
                content, has_conflict = form
                if has_conflict:
                    conflicting_files.append(name)
            elif merged is None:
                conflicting_files.append(name)
                content = draft_content if own_wins else newer_content
            else:
                conflicting_parts += merged.clashes
                content = merged.content
        if content is not None:
            files[name] = content
    return _MergeResult(
        files | _forms_still_used(files, {**draft_files, **newer_files}),
        tuple(conflicting_parts),
        tuple(conflicting_files),
    )


def _forms_still_used(merged: Files, available: Files) -> dict[str, bytes]:
    """Return the forms that one side removed although a step of the merged diagram uses them."""
    present = form_ids(merged)
    diagrams = [merged[name] for name in diagrams_of(merged)]
    return {
        name: available[name]
        for form_id, name in form_ids(available).items()
        if form_id not in present
        and name not in merged
        and any(f'formId="{form_id}"'.encode() in diagram for diagram in diagrams)
    }
