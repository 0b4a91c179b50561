"""Works out which shipped release the version in force derives from, and whether the office has changed it.

A release is the set of files of a process as it came with the application. Upgrades use this history to avoid
overwriting the changes of the office that runs the installation.

The release that was last merged into a version is the base of the next three-way merge. If no shipped version was ever
deployed, every file that differs is a conflict.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from saanphaen.workflows.core.models import Setting

if TYPE_CHECKING:
    from saanphaen.engine import Draft, ProcessDefinition, UnitOfWork

Files = Mapping[str, bytes]


@dataclass(frozen=True, slots=True)
class VersionWithOrigin:
    """A deployed version and the shipped release that it derives from; `release` is empty if none is known."""

    definition: ProcessDefinition
    files: Files
    release: Files
    is_customised: bool


@dataclass(frozen=True, slots=True)
class UpdateDraft:
    """A draft that offered a shipped release."""

    draft: Draft
    release: Files


def fingerprint(files: Files) -> str:
    """Return a hash of the names and contents of files."""
    lines = (f"{name} {hashlib.sha256(files[name]).hexdigest()}\n" for name in sorted(files))
    return hashlib.sha256("".join(lines).encode()).hexdigest()


def mark_shipped(uow: UnitOfWork, definition: ProcessDefinition) -> None:
    """Record that a version is exactly what the program ships, so that a later release may replace it."""
    uow.session.merge(Setting(name=_shipped_setting_name(definition), value=definition.bundle_hash))


def find_update_drafts(uow: UnitOfWork, process_id: str) -> list[UpdateDraft]:
    """Return the drafts that offered shipped releases of a process, newest first."""
    updates: list[UpdateDraft] = []
    after = None
    while page := uow.drafts.find(process_id=process_id, after=after):
        updates += [UpdateDraft(draft, files) for draft in page if (files := uow.drafts.offered_release(draft.id))]
        after = page[-1].id
    return updates


def version_in_force(uow: UnitOfWork, process_id: str, updates: Sequence[UpdateDraft]) -> VersionWithOrigin | None:
    """Return the newest version of a process with its origin, or None if the process is not deployed."""
    deployed = deployed_versions(uow, process_id)
    approved = _approved_releases([definition for definition, _files in deployed], updates)
    versions: list[VersionWithOrigin] = []
    releases: list[Files] = []  # in the order in which the installation adopted them
    for definition, files in deployed:
        is_marked = uow.session.get(Setting, _shipped_setting_name(definition)) is not None
        if definition.id in approved:
            release = approved[definition.id]
        elif is_marked:
            release = files
        else:
            release = _find_parent_version(uow, definition, files, versions).release if versions else {}
        if is_marked or release not in releases:
            releases.append(release)
        # A rollback to an older shipped release is the office's decision too.
        versions.append(VersionWithOrigin(definition, files, release, is_customised=files != releases[-1]))
    return versions[-1] if versions else None


def deployed_versions(uow: UnitOfWork, process_id: str) -> list[tuple[ProcessDefinition, Files]]:
    """Return all versions of a process, oldest first, with their files named as in a release."""
    versions: list[tuple[ProcessDefinition, Files]] = []
    after = None
    while page := uow.deployments.find(process_id=process_id, after=after):
        for definition in page:
            files = uow.deployments.files(definition.id)
            files[f"{process_id}.bpmn"] = files.pop(definition.file)
            versions.append((definition, files))
        after = page[-1].id
    return versions[::-1]


def _approved_releases(definitions: Sequence[ProcessDefinition], updates: Sequence[UpdateDraft]) -> dict[int, Files]:
    """Map versions to the release merged into them. An update that changed nothing counts for the version it kept."""
    releases = {}
    for update in reversed(updates):
        if (deployment := update.draft.deployment_id) is not None:
            ids = [definition.id for definition in definitions if definition.deployment_id <= deployment]
            releases[max(ids, default=0)] = update.release
    return releases


def _find_parent_version(
    uow: UnitOfWork, definition: ProcessDefinition, files: Files, earlier: Sequence[VersionWithOrigin]
) -> VersionWithOrigin:
    """Return the version that another was made from: its draft's base, or else the most similar one."""
    newest_first = earlier[::-1]
    if identical := next((version for version in newest_first if version.files == files), None):
        return identical
    approval = uow.drafts.approvals([definition.deployment_id]).get(definition.deployment_id)
    if approval and not any(event.kind == "undoes_newer" for event in uow.drafts.events(approval.draft_id)):
        base_id = uow.drafts.get(approval.draft_id).base_id
        if base := next((version for version in earlier if version.definition.id == base_id), None):
            return base
    # Comparing is slow, so each release takes part only as shipped and in its latest customised version.
    candidates: dict[tuple[str, bool], VersionWithOrigin] = {}
    for version in newest_first:
        candidates.setdefault((fingerprint(version.release), version.is_customised), version)
    return min(
        candidates.values(), key=lambda version: _count_differences(version.files, files, f"{definition.key}.bpmn")
    )


def _count_differences(before: Files, after: Files, diagram: str) -> int:
    """Count the diagram elements and other files that differ between two versions, ignoring layout."""
    from saanphaen.engine import touched_parts

    elements = sum(not part.only_moved for part in touched_parts(before[diagram], after[diagram]))
    return elements + sum(before.get(name) != after.get(name) for name in {*before, *after} - {diagram})


def _shipped_setting_name(definition: ProcessDefinition) -> str:
    return f"shipped:{definition.key}:{definition.version}"
