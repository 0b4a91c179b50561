"""Generates the lock files for installing and building the product, without development tools.

`python -m saanphaen.web.release.shipped` derives them from the complete lock file. `make lock` runs it.
"""

from __future__ import annotations

import tomllib
from collections.abc import Iterable
from pathlib import Path
from typing import Final

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from saanphaen.web.release.parts import ROOT, LockedPackage, python_packages

PRODUCT_LOCK: Final = ROOT / "constraints-product.txt"
BUILD_LOCK: Final = ROOT / "constraints-build.txt"


def locks() -> dict[Path, str]:
    """Return the text of each lock file in pip's format, by path."""
    packages = python_packages()
    build_requirements = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["build-system"]["requires"]
    names = {canonicalize_name(Requirement(text).name) for text in build_requirements}
    return {
        PRODUCT_LOCK: _format_lock(package for package in packages if package.shipped),
        BUILD_LOCK: _format_lock(package for package in packages if canonicalize_name(package.name) in names),
    }


def _format_lock(packages: Iterable[LockedPackage]) -> str:
    lines = ["# Made by `make lock` from constraints.txt."]
    for package in packages:
        hashes = (f"    --hash=sha256:{digest}" for digest in package.hashes)
        pin = f"{package.name}=={package.version}" + (f" ; {package.marker}" if package.marker else "")
        lines.append(" \\\n".join((pin, *hashes)))
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    for path, text in locks().items():
        path.write_text(text, "utf-8")
