"""Reads the uploaded files of a new version, and reports those that cannot be used."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import PureWindowsPath

from flask import request
from flask_babel import gettext as _
from werkzeug.datastructures import FileStorage

from saanphaen.engine import EngineConfig, in_utf_8, with_layout
from saanphaen.web.core.http.uploads import scan_problem
from saanphaen.web.core.task_forms import FormError
from saanphaen.web.processes.drafts.archives import SUFFIX, unpack_archive
from saanphaen.web.processes.text.diagrams import diagrams_in
from saanphaen.workflows.core.files.errors import FileRefused

MAX_FILE_NAME_LENGTH = 200
MAX_FILES = 100


@dataclass(slots=True)
class VersionUpload:
    """The files of a new version by name, and what is wrong with them."""

    newest_seen_id: int = 0  # The ID of the newest version of any process when the page was opened.
    files: dict[str, bytes] = field(default_factory=dict)
    errors: list[FormError] = field(default_factory=list)

    @property
    def hashes(self) -> dict[str, str]:
        """The SHA-256 of each file."""
        return {name: hashlib.sha256(content).hexdigest() for name, content in self.files.items()}


def has_upload() -> bool:
    """Return whether the user has chosen any file."""
    return any(file.filename for file in request.files.getlist("files"))


def read_upload(*, newest_seen_id: int, config: EngineConfig) -> VersionUpload:
    """Read uploaded files and unpack archives. An oversized file is read only far enough to fail validation."""
    uploaded_files = request.files.getlist("files")
    upload = VersionUpload(newest_seen_id=newest_seen_id)
    for number, (name, content) in enumerate(_iter_uploaded_files(uploaded_files, upload, config.max_file_bytes)):
        if number >= MAX_FILES:
            upload.errors.append(_upload_error(_("Choose at most %(num)s files at once.", num=MAX_FILES)))
            break
        if len(name) > MAX_FILE_NAME_LENGTH:
            upload.errors.append(_upload_error(_("The name of a file is longer than 200 characters: shorten it.")))
        elif name in upload.files:
            upload.errors.append(_upload_error(_("Two files are called %(name)s. Rename one of them.", name=name)))
        else:
            upload.files[name] = content
    if not upload.files and not upload.errors:
        upload.errors.append(_upload_error(_("Choose the diagram (.bpmn) and the forms (.form) that belong to it.")))
    return upload


def diagrams_for_editor(files: Mapping[str, bytes]) -> dict[str, bytes]:
    """Return the diagrams among the files, with a layout and in UTF-8, as the editor requires.

    Raises:
        DeploymentRejected: A diagram cannot be read.
    """
    return {name: in_utf_8(with_layout(files[name], name), name) for name in diagrams_in(files)}


def _iter_uploaded_files(
    uploaded_files: Iterable[FileStorage], upload: VersionUpload, max_bytes: int
) -> Iterator[tuple[str, bytes]]:
    """Yield the name and content of each file, replacing an archive with the files in it."""
    for storage in uploaded_files:
        # Some browsers send a path, of which only the last part is the file's name.
        name = PureWindowsPath(storage.filename or "").name
        if not name:
            continue
        content = storage.stream.read(max_bytes + 1)
        storage.close()
        if problem := scan_problem(name, content):
            upload.errors.append(_upload_error(problem))
            return
        if not name.lower().endswith(SUFFIX):
            yield name, content
            continue
        try:
            yield from unpack_archive(content, max_files=MAX_FILES, max_bytes=max_bytes)
        except FileRefused:
            upload.errors.append(
                _upload_error(_("“%(name)s” cannot be opened as a ZIP archive, or is too large.", name=name))
            )


def _upload_error(message: str) -> FormError:
    return FormError("files", message)
