"""Builds the distribution saanphaen-engine.

Its files lie in several folders of the repository, and setuptools packs only what is below a project's own. So each
build copies them into a temporary project, which also keeps build products out of `engine/`.
"""

from __future__ import annotations

import json
import re
import shutil
import tomllib
from collections.abc import Iterator
from contextlib import chdir, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from setuptools import build_meta

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = {"engine/top-level": "saanphaen", "engine": "saanphaen/engine", "migrations": "saanphaen/migrations"}
NOT_SHIPPED = shutil.ignore_patterns(".*", "__pycache__", "top-level", "build-backend", "pyproject.toml")


def build_wheel(wheel_directory: str, config_settings: Any = None, metadata_directory: str | None = None) -> str:  # noqa: ARG001 - PEP 517
    """Build the wheel, and return its file name."""
    target = str(Path(wheel_directory).resolve())
    with _temporary_project():
        return str(build_meta.build_wheel(target, config_settings))


def build_sdist(sdist_directory: str, config_settings: Any = None) -> str:
    """Build an sdist, which needs only setuptools, and return its file name."""
    target = str(Path(sdist_directory).resolve())
    with _temporary_project():
        return str(build_meta.build_sdist(target, config_settings))


@contextmanager
def _temporary_project() -> Iterator[None]:
    with TemporaryDirectory() as folder, chdir(folder):
        for source, target in FOLDERS.items():
            shutil.copytree(ROOT / source, target, ignore=NOT_SHIPPED)
        shutil.copy(ROOT / "LICENSE", "LICENSE")
        Path("pyproject.toml").write_text(_project_file(), "utf-8")
        yield


def _project_file() -> str:
    """Return the temporary project's `pyproject.toml`."""
    whole = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    own = tomllib.loads((ROOT / "engine" / "pyproject.toml").read_text("utf-8"))
    project, engine = whole["project"], own["tool"]["saanphaen-engine"]
    # The name "lxml" leads to the requirement "lxml>=6.2.1,<7".
    requirements = {re.split(r"[^\w.-]", requirement)[0]: requirement for requirement in project["dependencies"]}
    tables = {
        "build-system": {"requires": own["build-system"]["requires"], "build-backend": "setuptools.build_meta"},
        "project": {
            "name": "saanphaen-engine",
            "description": engine["description"],
            "dependencies": [requirements[name] for name in engine["dependencies"]],
            **{key: project[key] for key in ("version", "requires-python", "license")},
        },
        "project.optional-dependencies": {extra: project["optional-dependencies"][extra] for extra in engine["extras"]},
        "tool.setuptools.packages.find": {"include": ["saanphaen*"]},
        "tool.setuptools.package-data": {"*": whole["tool"]["setuptools"]["package-data"]["*"]},
    }
    # TOML writes these strings and lists as JSON does.
    return "".join(
        f"[{name}]\n" + "".join(f"{json.dumps(key)} = {json.dumps(value)}\n" for key, value in table.items())
        for name, table in tables.items()
    )
