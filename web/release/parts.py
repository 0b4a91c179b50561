"""Reads the product's dependencies from the Python and front-end lock files."""

from __future__ import annotations

import json
import re
import tomllib
from collections.abc import Iterable
from dataclasses import dataclass
from importlib import metadata
from itertools import chain
from pathlib import Path
from typing import Final

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

ROOT: Final = Path(__file__).resolve().parents[2]
PYTHON_LOCK: Final = ROOT / "constraints.txt"
FRONT_END_LOCK: Final = ROOT / "web" / "frontend" / "package-lock.json"
SCRIPT_CHECKS: Final = FRONT_END_LOCK.parent / "checks"
# ESLint and TypeScript have a lock file of their own, so that building the product does not install them.
NPM_LOCKS: Final = (FRONT_END_LOCK, SCRIPT_CHECKS / FRONT_END_LOCK.name)
PRODUCT: Final = "saanphaen"
SHIPPED_EXTRAS: Final = ("postgres", "push")
_PIN = re.compile(
    r"^(?P<name>[A-Za-z0-9._-]+)==(?P<version>[^\s\\;]+)(?: ; (?P<marker>[^\\\n]+?))?(?= \\|$)", re.MULTILINE
)
_HASH = re.compile(r"--hash=sha256:([0-9a-f]{64})")


@dataclass(frozen=True, slots=True)
class LockedPackage:
    """One locked package. `shipped` is true if installations need it, and false if only development does."""

    name: str
    version: str
    shipped: bool
    hashes: tuple[str, ...]
    licence: str | None = None  # from the lock file; the Python lock file has no licences
    marker: str | None = None  # pip's environment marker; None means all platforms


def python_packages() -> list[LockedPackage]:
    """Return the packages of the Python lock, sorted by name."""
    needed = _needed_by_installations()
    text = PYTHON_LOCK.read_text("utf-8")
    pins = list(_PIN.finditer(text))
    ends = [pin.start() for pin in pins[1:]] + [len(text)]
    return [
        LockedPackage(
            name=pin["name"],
            version=pin["version"],
            shipped=canonicalize_name(pin["name"]) in needed,
            hashes=tuple(_HASH.findall(text[pin.end() : end])),
            marker=pin["marker"],
        )
        for pin, end in zip(pins, ends, strict=True)
    ]


def front_end_packages(lock: Path = FRONT_END_LOCK) -> list[LockedPackage]:
    """Return the packages of an npm lock file by name, without optional platform-specific builds."""
    packages = json.loads(lock.read_text("utf-8"))["packages"]
    return [
        LockedPackage(
            name=path.rpartition("node_modules/")[2],
            version=package["version"],
            shipped=not package.get("dev", False),
            hashes=(package["integrity"],),
            licence=package.get("license"),
        )
        for path, package in packages.items()
        if path and not package.get("optional", False)
    ]


def _needed_by_installations() -> set[str]:
    """Return the names of all direct and transitive requirements, including the PostgreSQL and web push extras."""
    needed: set[str] = set()
    pending: list[tuple[str, tuple[str, ...]]] = [(PRODUCT, ("", *SHIPPED_EXTRAS))]
    while pending:
        name, extras = pending.pop()
        for requirement in _requirements(name, extras):
            key = canonicalize_name(requirement.name)
            if key not in needed or requirement.extras:
                needed.add(key)
                pending.append((key, ("", *sorted(requirement.extras))))
    return needed


def _requirements(name: str, extras: Iterable[str]) -> list[Requirement]:
    if name == PRODUCT:  # the installed metadata may be older than the source
        project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]
        chosen = [project["optional-dependencies"][extra] for extra in extras if extra]
        return [Requirement(text) for text in chain(project["dependencies"], *chosen)]
    requirements = [Requirement(text) for text in metadata.requires(name) or ()]
    return [
        requirement
        for requirement in requirements
        if requirement.marker is None or any(requirement.marker.evaluate({"extra": extra}) for extra in extras)
    ]
