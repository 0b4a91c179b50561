"""Reads the files that a program deploys."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Final

from saanphaen.engine.bpmn.rules import TOO_LARGE
from saanphaen.engine.errors import DeploymentRejected, InvalidArgument

_SUFFIXES: Final = (".bpmn", ".form", ".dmn", ".json")


def read_files(files: str | Path | Iterable[str | Path] | Mapping[str, bytes], limit: int) -> dict[str, bytes]:
    """Return the content of each file by its name. A folder stands for the diagrams, forms and decisions in it.

    Raises:
        InvalidArgument: A file's content was given in place of its path, or two files have the same name.
        DeploymentRejected: A file is larger than `limit` bytes.
    """
    if isinstance(files, Mapping):
        if invalid_names := [name for name, content in files.items() if not isinstance(content, bytes)]:
            raise InvalidArgument(
                f"Expected the bytes of each file, but {invalid_names[0]!r} is not bytes; pass `text.encode()`."
            )
        return dict(files)
    paths = [_as_path(files)] if isinstance(files, str | bytes | Path) else [_as_path(name) for name in files]
    contents: dict[str, bytes] = {}
    for path in paths:
        file_paths = (
            sorted(file_path for file_path in path.iterdir() if file_path.suffix.lower() in _SUFFIXES)
            if path.is_dir()
            else [path]
        )
        for file_path in file_paths:
            if file_path.name in contents:
                raise InvalidArgument(f"Expected one file of each name, but got {file_path.name!r} twice.")
            if (size := file_path.stat().st_size) > limit:
                raise DeploymentRejected([TOO_LARGE.problem(file=file_path.name, limit=limit, size=size)])
            contents[file_path.name] = file_path.read_bytes()
    return contents


def _as_path(name: object) -> Path:
    """Return a path, and refuse XML or JSON in its place. The message does not quote it, since it may be long."""
    if isinstance(name, os.PathLike):
        return Path(name)
    if isinstance(name, str):
        path = Path(name)
        looks_like_content = name.lstrip("\ufeff \t\r\n").startswith(("<", "{"))
        if not looks_like_content or os.path.exists(path):  # noqa: PTH110 - `Path.exists` fails on a long name
            return path
    raise InvalidArgument(
        "Expected the path of a file or folder. To deploy a file's content, give it a name: "
        '`deploy({"order.bpmn": text.encode()})`.',
        argument="files",
    )
