"""Finds the forms, tables and texts that belong to an uploaded diagram, because a .bpmn export holds none of them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import DeploymentRejected, DiagramSteps, UnitOfWork, form_ids
from saanphaen.web.processes.text.diagrams import diagrams_in, step_names_by_setting

Files = Mapping[str, bytes]
_MAX_DRAFTS_SEARCHED: Final = 20


def with_companions(uow: UnitOfWork, upload: Files) -> tuple[Files, list[str]]:
    """Return an upload with the files that its diagrams lack, and the messages that say where those come from.

    A missing form is always added. Tables and texts are added only to a bare diagram, because somebody who uploads
    other files too may have left one out on purpose.
    """
    origins: list[str] = []
    files = dict(upload)
    is_bare = len(diagrams_in(upload)) == len(upload)
    for file in diagrams_in(upload):
        for number, (source, origin) in enumerate(_sources(uow, file, upload[file])):
            forms = form_ids(source)
            missing_forms = step_names_by_setting({file: upload[file]}, "form").keys() - form_ids(files).keys()
            names = {forms[form_id] for form_id in missing_forms if form_id in forms}
            if is_bare and number == 0:
                names |= source.keys() - {*forms.values(), *diagrams_in(source)}
            if added := {name: source[name] for name in names - files.keys()}:
                files |= added
                origins.append(origin)
    return files, [
        _("The forms and tables that your upload lacked were taken from %(origin)s.", origin=origin)
        for origin in origins
    ]


def _sources(uow: UnitOfWork, file: str, diagram: bytes) -> Iterator[tuple[Files, str]]:
    """Yield sets of files with their descriptions, the likeliest origin of the diagram first.

    That is the user's own draft with the same steps, then the version in force, and then the user's other drafts.
    A colleague's draft is no source, because the upload would then carry changes that the user has never seen.
    """
    process_ids: list[str] = []
    with suppress(DeploymentRejected):
        process_ids = list(DiagramSteps(diagram, file).processes())
    for process_id in process_ids:
        drafts = uow.drafts.find(process_id=process_id, limit=_MAX_DRAFTS_SEARCHED)
        exported_from: list[tuple[Files, str]] = []
        other_drafts: list[tuple[Files, str]] = []
        for draft in sorted(drafts, key=lambda draft: draft.changed_at, reverse=True):
            if draft.deployment_id is None and uow.actor.id in {draft.created_by, *uow.drafts.editors(draft.id)}:
                files = uow.drafts.files(draft.id)
                matches = any(_has_same_steps(files[name], diagram) for name in diagrams_in(files))
                (exported_from if matches else other_drafts).append((files, _("draft no. %(number)s", number=draft.id)))
        yield from exported_from
        for version in uow.deployments.find(process_id=process_id, limit=1):
            yield uow.deployments.files(version.id), _("version %(number)s", number=version.version)
        yield from other_drafts


def _has_same_steps(diagram: bytes, other: bytes) -> bool:
    from saanphaen.engine import touched_parts

    with suppress(DeploymentRejected):
        return all(part.only_moved for part in touched_parts(diagram, other, ""))
    return False
