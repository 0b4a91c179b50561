"""Builds the front end and translations into the package, when installing from a folder, a Git URL or an sdist."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

from setuptools import find_namespace_packages, setup
from setuptools.command.build_py import build_py
from setuptools.command.sdist import sdist

HERE = Path(__file__).resolve().parent
# Each folder is installed as a subpackage of `saanphaen`, whose own module is in engine/top-level/.
FOLDERS = ("engine", "workflows", "web", "migrations")
NOT_SHIPPED = (
    "engine.build-backend*",
    "engine.top-level",
    "web.frontend.*",
    "web.prebuilt*",
    "web.release*",
    "web.static.dist-*",
)


def build_assets() -> None:
    """Build the front end if its sources have changed, and compile the translations."""
    from babel.messages.mofile import write_mo
    from babel.messages.pofile import read_po

    subprocess.run([sys.executable, "-I", "web/frontend/build.py"], cwd=HERE, check=True)
    for path in (HERE / "web" / "translations").glob("*/LC_MESSAGES/*.po"):
        with path.open("rb") as source, path.with_suffix(".mo").open("wb") as target:
            write_mo(target, read_po(source))


class BuildWithAssets(build_py):
    """Adds the built assets to the package. An editable installation builds them with `make setup` instead."""

    def run(self) -> None:
        """Build the assets, then the package."""
        if not self.editable_mode:
            build_assets()
            shutil.rmtree(self.build_lib, ignore_errors=True)  # It may hold the modules of an earlier version.
        super().run()


class SdistWithAssets(sdist):
    """Adds the built assets to the sdist, so that installing it needs no Node."""

    def run(self) -> None:
        """Build the assets, then the sdist."""
        build_assets()
        super().run()


subpackages = find_namespace_packages(include=[f"{folder}*" for folder in FOLDERS], exclude=NOT_SHIPPED)
setup(
    packages=["saanphaen", *(f"saanphaen.{name}" for name in subpackages)],
    package_dir={"saanphaen": "engine/top-level", **{f"saanphaen.{folder}": folder for folder in FOLDERS}},
    cmdclass={"build_py": BuildWithAssets, "sdist": SdistWithAssets},
)
