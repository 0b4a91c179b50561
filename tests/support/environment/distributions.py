"""Builds the wheel and the sdist, and installs the wheel in a separate virtual environment."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
import sysconfig
import tarfile
import venv
import zipfile
import zlib
from collections.abc import Collection
from importlib.metadata import distribution
from pathlib import Path

from packaging.requirements import Requirement

from saanphaen.web.core.http.assets import DIST
from saanphaen.web.release.shipped import PRODUCT_LOCK
from tests.support.environment.settings_isolation import environment_for_downloads
from tests.support.speedups.sampling import IN_FULL

ROOT = Path(__file__).resolve().parents[3]
_SOMEBODY = ("-c", "user.name=x", "-c", "user.email=x@example.go.th", "-c", "commit.gpgsign=false")


def wheel_of_a_git_url(folder: Path, fragment: str = "") -> Path:
    """Build a wheel with pip from the URL of a Git repository that contains only sources."""
    repository = _copy_of_the_sources(folder / "repository")
    for command in (("init", "--quiet"), ("add", "--all"), (*_SOMEBODY, "commit", "--quiet", "--message", "x")):
        subprocess.run(["git", *command], cwd=repository, check=True)
    pip = [sys.executable, "-m", "pip", "wheel", "--quiet", "--no-deps", "--no-build-isolation", "--wheel-dir", folder]
    subprocess.run([*pip, f"git+{repository.as_uri()}{fragment}"], check=True, env=environment_for_downloads())
    (wheel,) = folder.glob("*.whl")
    return wheel


def sdist(folder: Path) -> Path:
    """Pack an sdist, with the front end that is built here already."""
    copy = _copy_of_the_sources(folder / "copy")
    shutil.copytree(DIST, copy / DIST.relative_to(ROOT))
    build = "import sys; from setuptools import build_meta; build_meta.build_sdist(sys.argv[1])"
    subprocess.run([sys.executable, "-c", build, folder], cwd=copy, check=True, capture_output=True)
    (archive,) = folder.glob("*.tar.gz")
    return archive


def contents(wheel: Path) -> dict[str, int]:
    """Return the checksum of each file that a wheel installs."""
    with zipfile.ZipFile(wheel) as packed:
        return {file.filename: file.CRC for file in packed.infolist() if ".dist-info/" not in file.filename}


def contents_of_sdist(archive: Path) -> dict[str, int]:
    """Return the checksum of each file of an sdist."""
    with tarfile.open(archive) as packed:
        files = [(file.name.partition("/")[2], packed.extractfile(file)) for file in packed.getmembers()]
        return {name: zlib.crc32(file.read()) for name, file in files if file is not None}


def _copy_of_the_sources(folder: Path) -> Path:
    listed = subprocess.run(
        ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", ":!tests"],
        cwd=ROOT,
        capture_output=True,
        check=True,
    ).stdout.decode()
    for name in filter(None, listed.split("\0")):
        if (ROOT / name).is_file():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, folder / name)
    return folder


def install_alone(wheel: Path, place: Path) -> Path:
    """Install a wheel without its dependencies into a new environment; return the folder of its packages."""
    venv.create(place, with_pip=False)
    subprocess.run([*_pip_install(place), wheel], check=True)
    return Path(sysconfig.get_path("purelib", "venv", {"base": str(place)}))


def _pip_install(place: Path) -> list[str | Path]:
    return [sys.executable, "-m", "pip", "--python", place / "bin/python", "install", "-q", "--no-deps", "--no-compile"]


def install(wheel: Path, place: Path) -> Path:
    """Install a wheel with its lock into a new environment; return the command `saanphaen`."""
    packages = install_alone(wheel, place)
    if IN_FULL:
        subprocess.run(
            [*_pip_install(place), "--require-hashes", "-r", PRODUCT_LOCK], check=True, env=environment_for_downloads()
        )
    else:
        _link_locked_packages(packages)
    return place / "bin" / "saanphaen"


def _link_locked_packages(packages: Path) -> None:
    """Link the packages of the product's lock, and no others: pip has installed them here, by the same hashes."""
    for line in re.findall(r"^\w[^\\\n]*", PRODUCT_LOCK.read_text("utf-8"), re.MULTILINE):
        locked = Requirement(line)
        if locked.marker is None or locked.marker.evaluate():
            _link(locked, packages)


def link_requirements(requirements: list[str], packages: Path, extras: Collection[str] = ()) -> None:
    """Link what pip would install for a distribution's requirements and extras, and nothing else."""
    for requirement in map(Requirement, requirements):
        marker = requirement.marker
        if marker is None or any(marker.evaluate({"extra": extra}) for extra in ("", *extras)):
            _link(requirement, packages)
            link_requirements(distribution(requirement.name).requires or [], packages, requirement.extras)


def _link(requirement: Requirement, packages: Path) -> None:
    ours = distribution(requirement.name)
    assert ours.version in requirement.specifier, f"Expected {requirement}, but found {ours.version}: make setup"
    for name in {file.parts[0] for file in ours.files or ()} - {"..", "__pycache__"}:
        installed_path = Path(str(ours.locate_file(name)))
        if installed_path.exists() and not (packages / name).exists():  # an egg lists its sources, too
            (packages / name).symlink_to(installed_path)
