"""Reads the files of a new version as the browser sends them, and says at once what cannot be used."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import PureWindowsPath

from flask_babel import gettext as _
from werkzeug.datastructures import FileStorage

from engine import EngineConfig, in_utf_8, with_layout
from web.core.task_forms import FormError
from web.processes.drafts.archives import SUFFIX, UnreadableArchive, unpacked
from web.processes.text.diagrams import diagrams_in

LONGEST_NAME = 200
MOST_FILES = 100


@dataclass(slots=True)
class Upload:
    """The files of a new version by name, and what is wrong with them."""

    seen: int = 0  # the newest version of any process when the page was opened
    files: dict[str, bytes] = field(default_factory=dict)
    errors: list[FormError] = field(default_factory=list)

    @property
    def hashes(self) -> dict[str, str]:
        """The SHA-256 of each file."""
        return {name: hashlib.sha256(content).hexdigest() for name, content in self.files.items()}


def read_upload(sent: Iterable[FileStorage], *, seen: int, config: EngineConfig) -> Upload:
    """Read what was sent, and what archives hold; what is too large is read as far as the gate needs to say so."""
    upload = Upload(seen=seen)
    for number, (name, content) in enumerate(_files(sent, upload, config.max_file_bytes)):
        if number >= MOST_FILES:
            upload.errors.append(_wrong(_("Choose at most %(num)s files at once.", num=MOST_FILES)))
            break
        if len(name) > LONGEST_NAME:
            upload.errors.append(_wrong(_("The name of a file is longer than 200 characters: shorten it.")))
        elif name in upload.files:
            upload.errors.append(_wrong(_("Two files are called %(name)s. Rename one of them.", name=name)))
        else:
            upload.files[name] = content
    if not upload.files and not upload.errors:
        upload.errors.append(_wrong(_("Choose the diagram (.bpmn) and the forms (.form) that belong to it.")))
    return upload


def drawn_in(files: Mapping[str, bytes]) -> dict[str, bytes]:
    """Return the diagrams among some files as the editor opens them: drawn, and in UTF-8.

    Raises:
        DeploymentRejected: One cannot be read.
    """
    return {name: in_utf_8(with_layout(files[name], name), name) for name in diagrams_in(files)}


def _files(sent: Iterable[FileStorage], upload: Upload, largest: int) -> Iterator[tuple[str, bytes]]:
    """Yield names and contents; an archive stands for what it holds."""
    for storage in sent:
        # Some browsers send a path, of which only the last part is the file's name.
        name = PureWindowsPath(storage.filename or "").name
        if not name:
            continue
        content = storage.stream.read(largest + 1)
        storage.close()
        if not name.lower().endswith(SUFFIX):
            yield name, content
            continue
        try:
            yield from unpacked(content, most=MOST_FILES, largest=largest)
        except UnreadableArchive:
            upload.errors.append(_wrong(_("“%(name)s” cannot be opened as a ZIP archive, or is too large.", name=name)))


def _wrong(message: str) -> FormError:
    return FormError("files", message)
