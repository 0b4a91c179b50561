"""A draft that a newer version has overtaken is put together with it, so that approving it undoes nothing unseen."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from engine.bpmn.merging import merge_diagrams, touched_parts
from engine.drafts.form_merge import merge_forms
from engine.drafts.rows import DraftRows, view
from engine.drafts.service import Drafts, diagrams_of
from engine.drafts.updates import source_of, store_source
from engine.errors import DeploymentRejected, DraftChanged, InvalidArgument
from engine.execution.transaction import Transaction
from engine.services.authority import check
from engine.services.bundles import form_ids
from engine.services.deployments import Deployments
from engine.states import DraftState
from engine.views import Draft, Overtaken, ProcessDefinition

Files = Mapping[str, bytes]
_LOOKED_THROUGH: Final = 50
_OPEN: Final = (DraftState.EDITING, DraftState.PROPOSED, DraftState.APPROVED)


@dataclass(frozen=True, slots=True)
class _Together:
    files: Files
    parts: tuple[str, ...]
    whole_files: tuple[str, ...]


class CatchingUp:
    """Finds the version that has overtaken a draft, and brings the draft up to it."""

    def __init__(self, tx: Transaction, deployments: Deployments, drafts: Drafts) -> None:
        self._tx = tx
        self._deployments = deployments
        self._drafts = drafts
        self._rows = DraftRows(tx)

    def overtaken(self, draft_id: int) -> Overtaken | None:
        """Return what has overtaken a draft that is not in force yet; going back to a version is never overtaken."""
        draft = self._drafts.get(draft_id)
        if draft.state not in _OPEN:
            return None
        if (base := self._base_of(draft)) is None:
            return self._of_new_process(draft)
        source = source_of(self._tx, draft_id)
        ancestor = source.ancestor if source and not source.is_merged else None
        newer = self._deployments.latest(base.key)
        if ancestor is None and newer.bundle_hash == base.bundle_hash:
            return None
        own = self._rows.files(draft_id)
        is_sent = draft.state is not DraftState.EDITING and draft.base_id is not None
        if is_sent and self._rows.editors(draft_id) and own == self._deployments.files(base.id):
            return None
        file = self._diagram_of(draft_id, base.key)
        if file is None:  # it has become another process
            return None
        before = self._files_of(base, file) if ancestor is None else ancestor
        theirs = self._files_of(newer, file)
        merged, own_first = (_together(before, own, theirs, own_wins=wins) for wins in (False, True))
        parts = tuple(dict.fromkeys((*merged.parts, *own_first.parts)))
        return Overtaken(base, newer, parts, merged.whole_files, merged.files, own_first.files, ancestor)

    def offer_update(self, definition_id: int, release: Files, *, ancestor: Files, title: str) -> Draft | None:
        """Implement `Proposals.offer_update`."""
        if len(diagrams := diagrams_of(release)) != 1:
            raise InvalidArgument(f"Expected one diagram, but there are {len(diagrams)}.", field="files")
        current = self._files_of(self._deployments.get(definition_id), diagrams[0])
        if _are_equivalent(current, _together(ancestor, release, current, own_wins=True).files, diagrams[0]):
            return None
        draft = self._drafts.create(release, title=title, base_id=definition_id, authors=())
        store_source(self._tx, draft.id, ancestor=ancestor, release=release)
        found = self.overtaken(draft.id)
        if found is None or found.clashes:
            return draft
        return self.catch_up(draft.id, revision=draft.revision, newer_id=found.newer.id, keep="", note="")

    def catch_up(self, draft_id: int, *, revision: int, newer_id: int, keep: str, note: str) -> Draft:
        """Do what `Proposals.catch_up` tells."""
        check(self._tx, "draft")
        row = self._rows.claim(draft_id, revision, *_OPEN)
        found = self.overtaken(draft_id)
        if found is None or found.newer.id != newer_id:
            raise DraftChanged(revision=row.revision)
        own = self._rows.files(draft_id)
        ways = {"newer": found.merged, "own": found.own_first, "whole": own}
        if keep not in ways and (keep or found.clashes):
            raise InvalidArgument(f"Expected one of {', '.join(ways)} to be kept, but got {keep!r}.", field="keep")
        undoes = keep == "whole" or (keep == "own" and found.clashes)
        if undoes and not note.strip():
            raise InvalidArgument("Expected a note that names what is undone, but it is empty.", field="note")
        files = ways.get(keep, found.merged)
        changes = {name: files.get(name) for name in {**own, **files} if files.get(name) != own.get(name)}
        self._rows.put_files(draft_id, changes, row.revision + 1)
        stays_proposed = row.state == str(DraftState.PROPOSED) and not undoes and not found.clashes
        self._rows.change(row, base_id=newer_id, state=row.state if stays_proposed else str(DraftState.EDITING))
        if not stays_proposed and row.state != str(DraftState.EDITING):
            self._rows.tell(draft_id, "withdrawn", row.revision + 1)
        self._rows.tell(draft_id, "undoes_newer" if undoes else "merged", row.revision + 1, note)
        return view(self._rows.read(draft_id))

    def _of_new_process(self, draft: Draft) -> Overtaken | None:
        """Return that a process has come from elsewhere which a draft was to bring: the two have no past in common."""
        versions = self._deployments.find(process_id=draft.process_id, limit=1) if draft.process_id else []
        file = self._diagram_of(draft.id, draft.process_id) if versions else None
        if file is None:
            return None
        own, theirs = self._rows.files(draft.id), self._files_of(versions[0], file)
        merged, own_first = (_together({}, own, theirs, own_wins=wins) for wins in (False, True))
        return Overtaken(versions[0], versions[0], (), merged.whole_files, merged.files, own_first.files)

    def _diagram_of(self, draft_id: int, process_id: str | None) -> str | None:
        return next((one.file for one in self._drafts.bundles(draft_id) if one.process.id == process_id), None)

    def _base_of(self, draft: Draft) -> ProcessDefinition | None:
        """Return the version on which a draft stands: for files from elsewhere the one in force when they came."""
        if draft.base_id is not None:
            return self._deployments.get(draft.base_id)
        versions = self._deployments.find(process_id=draft.process_id, limit=_LOOKED_THROUGH)
        return next((one for one in versions if draft.process_id and one.deployed_at <= draft.created_at), None)

    def _files_of(self, version: ProcessDefinition, diagram: str) -> Files:
        """Return a version as a draft of it begins, with its diagram under the name that it has in this draft."""
        beside = {name: one for name, one in self._deployments.files(version.id).items() if name != version.file}
        return {**beside, diagram: self._deployments.drawing(version.id)}


def _are_equivalent(before: Files, after: Files, diagram: str) -> bool:
    """Tell whether two sets of files differ at most in the layout of their diagram."""
    if {**before, diagram: b""} != {**after, diagram: b""}:
        return False
    return all(one.only_moved for one in touched_parts(before[diagram], after[diagram], diagram))


def _together(before: Files, own: Files, theirs: Files, *, own_wins: bool) -> _Together:
    """Merge diagrams by step and forms by field. Any other file that both have changed is taken from one side."""
    files: dict[str, bytes] = {}
    parts: list[str] = []
    whole: list[str] = []
    for name in sorted({*own, *theirs}):
        was, mine, other = before.get(name), own.get(name), theirs.get(name)
        kept = other if mine == was else mine
        if len({was, mine, other}) == 3:  # noqa: PLR2004
            merged = None
            if was and mine and other and name in diagrams_of(own):
                with suppress(DeploymentRejected):
                    merged = merge_diagrams(was, mine, other, own_wins=own_wins, file=name)
            form = None
            if was and mine and other and name.endswith(".form"):
                form = merge_forms(was, mine, other, own_wins=own_wins)
            if form is not None:
                kept, has_conflict = form
                whole += [name] if has_conflict else []
            elif merged is None:
                whole.append(name)
                kept = mine if own_wins else other
            else:
                parts += merged.clashes
                kept = merged.content
        if kept is not None:
            files[name] = kept
    return _Together(files | _forms_still_used(files, {**own, **theirs}), tuple(parts), tuple(whole))


def _forms_still_used(merged: Files, available: Files) -> dict[str, bytes]:
    """Return the forms that one side removed although a step of the merged diagram uses them."""
    present, diagrams = form_ids(merged), [merged[name] for name in diagrams_of(merged)]
    return {
        name: available[name]
        for form_id, name in form_ids(available).items()
        if form_id not in present
        and name not in merged
        and any(f'formId="{form_id}"'.encode() in one for one in diagrams)
    }
