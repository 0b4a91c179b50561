"""Deploys a shipped process, or offers it as a draft where the office has customised the version in force.

A shipped process comes with the application, and a release is one state of its files. "The office" is the organisation
that runs this installation, and the version in force is the newest deployed one.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from saanphaen.engine import SYSTEM, Actor, DraftState
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.shipped.history import (
    Files,
    UpdateDraft,
    find_update_drafts,
    mark_shipped,
    version_in_force,
)

if TYPE_CHECKING:
    from saanphaen.engine import Deployment, Draft, ProcessDefinition, ProcessEngine, UnitOfWork

_TITLE: Final = "รุ่นใหม่ที่มากับระบบ: {name:.150}"


@dataclass(frozen=True, slots=True)
class KeptVersion:
    """An office's version that an upgrade left in force. `draft` is None if the release adds nothing to it."""

    definition: ProcessDefinition
    draft: Draft | None = None
    is_new_draft: bool = False
    # The IDs of the elements and the names of the files that could not be merged.
    conflicts: tuple[str, ...] = ()


def upgrade_all(
    engine: ProcessEngine, *, actor: Actor = SYSTEM, on_draft: Callable[[UnitOfWork, Draft], None] | None = None
) -> list[Deployment | KeptVersion]:
    """Upgrade all shipped processes in one transaction, and call `on_draft` in it for each new draft."""
    with engine.unit_of_work(actor) as uow:
        results = [upgrade(uow, process_id, files) for process_id, files in _shipped_releases()]
        for result in results:
            if on_draft and isinstance(result, KeptVersion) and result.draft and result.is_new_draft:
                on_draft(uow, result.draft)
        return results


def customised_versions(uow: UnitOfWork) -> list[ProcessDefinition]:
    """Return the office's own versions of shipped processes that are in force."""
    versions = ((version_in_force(uow, key, find_update_drafts(uow, key)), files) for key, files in _shipped_releases())
    return [
        version.definition
        for version, files in versions
        if version and version.is_customised and version.files != files
    ]


def deploy_if_missing(uow: UnitOfWork, process_id: str, load_files: Callable[[str], Files]) -> bool:
    """Deploy a shipped process that has no version yet, and return whether it was missing."""
    if uow.deployments.find(process_id=process_id, limit=1):
        return False
    upgrade(uow, process_id, load_files(process_id))
    return True


def upgrade(uow: UnitOfWork, process_id: str, release: Files) -> Deployment | KeptVersion:
    """Deploy a shipped release unless the version in force is customised. Each release is offered only once."""
    uow.deployments.lock()
    updates = find_update_drafts(uow, process_id)
    current = version_in_force(uow, process_id, updates)
    if current is None or not current.is_customised or current.files == release:
        _discard_unedited_drafts(uow, updates)
        deployment = uow.deployments.deploy_approved(release)
        for definition in deployment.definitions:
            mark_shipped(uow, definition)
        return deployment
    customised = current.definition
    _discard_unedited_drafts(uow, [update for update in updates if update.release != release])
    if current.release == release:
        return KeptVersion(customised)
    offered = next((update.draft for update in updates if update.release == release), None)
    draft = offered or uow.proposals.offer_update(
        customised.id, release, ancestor=current.release, title=_TITLE.format(name=customised.name or customised.key)
    )
    # `overtaken` reports the parts that both the office and the release have changed.
    unmerged = uow.proposals.overtaken(draft.id) if draft else None
    conflicts = (*unmerged.parts, *unmerged.whole_files) if unmerged else ()
    return KeptVersion(customised, draft, is_new_draft=draft is not offered, conflicts=conflicts)


def _shipped_releases() -> Iterator[tuple[str, Files]]:
    for process_id in SHIPPED:
        yield process_id, definitions.bundle(process_id)


def _discard_unedited_drafts(uow: UnitOfWork, outdated: Sequence[UpdateDraft]) -> None:
    """Discard the outdated update drafts that nobody has worked on."""
    for draft in (update.draft for update in outdated if update.draft.state is DraftState.EDITING):
        actors = {event.actor for event in uow.drafts.events(draft.id)}
        if actors == {draft.created_by} and not uow.drafts.editors(draft.id):
            uow.drafts.discard(draft.id, revision=draft.revision)
