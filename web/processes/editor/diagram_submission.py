"""Reads the files that the diagram editor's script sends."""

from __future__ import annotations

from pathlib import PureWindowsPath

from flask import request
from werkzeug.exceptions import BadRequest

from saanphaen.web.core.inputs import Action, Code, Parameter


class DiagramSubmission(Action):
    """The values that come with an edited diagram."""

    file = Code()
    revision = Parameter(int)
    seen = Parameter(int)  # the revision for which the user chose the winner of a conflict
    winner = Code()
    drop = Code()


def read_submitted_files() -> tuple[int, dict[str, bytes]]:
    """Return the base revision and the files by name that the editor submitted.

    Raises:
        BadRequest: The revision or the files are missing, or a file name is invalid.
    """
    revision = DiagramSubmission().revision
    files = {file.filename or "": file.stream.read() for file in request.files.getlist("files")}
    if revision is None or not all(name and name == PureWindowsPath(name).name for name in files) or not files:
        raise BadRequest
    return revision, files


def read_original_diagram() -> bytes | None:
    """Return the diagram on which the user's edits are based, if the editor sent it."""
    upload = request.files.get("before")
    return None if upload is None else upload.stream.read()
