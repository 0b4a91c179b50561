"""Bundles: the files that make up one version of a process, deployed or still a draft."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import PurePath
from typing import Final

import orjson
from sqlalchemy import bindparam, select

from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.store import BundleFileRow, ResourceRow
from saanphaen.engine.validation import is_resource

Files = Mapping[str, bytes]
_BUNDLE_FILE: Final = BundleFileRow.__table__.c
_RESOURCE: Final = ResourceRow.__table__.c
_FILES: Final = (
    select(_BUNDLE_FILE.name, _BUNDLE_FILE.kind, _BUNDLE_FILE.form_id, _BUNDLE_FILE.sha256, _RESOURCE.content)
    .join(ResourceRow.__table__, _RESOURCE.sha256 == _BUNDLE_FILE.sha256)
    .where(_BUNDLE_FILE.definition_id == bindparam("definition"))
    .order_by(_BUNDLE_FILE.name)
)


@dataclass(frozen=True, slots=True)
class BundleFile:
    """One file of a `Bundle`, with its content and hash."""

    kind: str  #: One of `diagram`, `form` and `other`.
    form_id: str | None
    sha256: str
    content: bytes


@dataclass(frozen=True, slots=True)
class Bundle:
    """All files of one process version: its diagram, its forms, and the decisions and texts deployed with it."""

    process: Process
    file: str  #: The name of the BPMN file.
    files: Mapping[str, BundleFile]

    @property
    def sha256(self) -> str:
        """A hash of the process ID and all files. Versions with the same hash have the same content."""
        # The diagram's file name does not affect execution. Other files are looked up by name, so their names count.
        parts: Iterable[list[str]] = (
            [file.kind, "" if file.kind == "diagram" else name, file.sha256] for name, file in self.files.items()
        )
        return hashlib.sha256(orjson.dumps([self.process.id, sorted(parts)])).hexdigest()


def stored_bundle(tx: Transaction, definition_id: int) -> Bundle:
    """Read a deployed version with all its files."""
    rows = tx.connection.execute(_FILES, {"definition": definition_id})
    files = {row.name: BundleFile(row.kind, row.form_id, row.sha256, bytes(row.content)) for row in rows}
    deployed = tx.models.get(tx.connection, definition_id)
    return Bundle(deployed.process, deployed.definition.file, files)


def build_bundle(file: str, process: Process, files: Files) -> Bundle:
    """Build a process's bundle from its diagram, the forms that it uses, and all other resource files."""
    forms = form_ids(files)
    used_form_ids = {element.user_task.form_id for element in process.elements.values() if element.user_task}
    kind_and_form_by_file: dict[str, tuple[str, str | None]] = {file: ("diagram", None)}
    for form_id, name in forms.items():
        if form_id in used_form_ids:
            kind_and_form_by_file[name] = ("form", form_id)
    for name in files:
        if is_resource(name) and name not in forms.values():
            kind_and_form_by_file[name] = ("other", None)
    bundle_files = {
        name: BundleFile(kind, form_id, hashlib.sha256(files[name]).hexdigest(), files[name])
        for name, (kind, form_id) in sorted(kind_and_form_by_file.items())
    }
    return Bundle(process, file, bundle_files)


def form_ids(files: Files) -> dict[str, str]:
    """Map form IDs to file names. A form without an `id` is identified by its file name without the extension."""
    names_by_id: dict[str, str] = {}
    for name, data in files.items():
        if PurePath(name).suffix.lower() in (".form", ".json"):
            try:
                content = json.loads(data)
            except (ValueError, RecursionError):
                content = None
            declared_id = content.get("id") if isinstance(content, dict) else None
            names_by_id.setdefault(str(declared_id) if declared_id else PurePath(name).stem, name)
    return names_by_id
