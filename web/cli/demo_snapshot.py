"""A snapshot of the demo's generated database and files, which unpacks in a fraction of a second.

It spares a new demo the replay, a script that creates the data by running the planning process.

The data is never rewritten, so its audit chain, seals and deadlines stay valid. On a later day, the demo clock is set
back to the snapshot's time instead. The snapshot neither contains nor depends on the secret key.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import io
import json
import re
import sys
import zipfile
import zlib
from collections.abc import Iterable
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path
from typing import Final

from saanphaen.web.core.runtime.prebuilt import PREBUILT, write_atomically
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year

ARCHIVE: Final = PREBUILT / "demo.zip"
DATABASE: Final = "demo.db"
_FILES: Final = "files"
_MANIFEST: Final = "manifest.json"
_ROOT: Final = PREBUILT.parents[1]
_PACKAGES: Final = ("engine", "workflows", "migrations")
"""Any file in these packages can affect the data. In `web`, only the modules that the replay loaded count."""
_LIBRARIES: Final = ("geothai", "SpiffWorkflow", "typst")
_LOCAL_SITE: Final = re.compile(r"http://127\.0\.0\.1:\d+")
_UNREADABLE: Final = (OSError, EOFError, KeyError, TypeError, ValueError, zipfile.BadZipFile, zlib.error)


@dataclass(frozen=True, slots=True)
class DemoSnapshot:
    """An intact snapshot that was created by the current code."""

    created_at: dt.datetime
    site: str  # The site URL that is printed in the demo's documents.
    database: bytes
    files: dict[str, bytes]  #: By path in the data folder.

    def suits(self, now: dt.datetime, site: str) -> bool:
        """Return whether the snapshot is for this fiscal year and site. The port of a local demo is ignored."""
        is_same_site = site == self.site or all(map(_LOCAL_SITE.fullmatch, (site, self.site)))
        return is_same_site and fiscal_year(day_of(now)) == fiscal_year(day_of(self.created_at))

    def is_current(self, now: dt.datetime) -> bool:
        """Return whether the snapshot was created earlier today, so that the demo can use the real time."""
        return self.created_at <= now and day_of(self.created_at) == day_of(now)

    def unpack(self, database: Path, data_dir: Path) -> None:
        """Write the database and the files. Files are named after their content, so existing ones stay."""
        for name, content in self.files.items():
            if not (data_dir / name).exists():
                write_atomically(data_dir / name, content, mode=0o600)
        write_atomically(database, self.database)


def read_snapshot() -> DemoSnapshot | None:
    """Return the snapshot, or None if it is missing or damaged, or the code has changed since it was made."""
    try:
        with zipfile.ZipFile(ARCHIVE) as archive:
            manifest = json.loads(archive.read(_MANIFEST))
            if manifest["fingerprint"] != _fingerprint(manifest["modules"]):
                return None
            files = {name: archive.read(name) for name in archive.namelist() if name.startswith(f"{_FILES}/")}
            made_at = dt.datetime.fromisoformat(manifest["made_at"])
            return DemoSnapshot(made_at, manifest["site"], archive.read(DATABASE), files)
    except _UNREADABLE:
        return None


def write_snapshot(data_dir: Path, *, made_at: dt.datetime, site: str) -> None:
    """Pack the closed database and the files of a demo that this process has just loaded."""
    web_modules = [module for name, module in list(sys.modules.items()) if name.startswith("saanphaen.web.")]
    loaded = (getattr(module, "__file__", None) for module in web_modules)
    modules = sorted({Path(file).resolve().relative_to(_ROOT).as_posix() for file in loaded if file})
    manifest = {"made_at": made_at.isoformat(), "site": site, "modules": modules, "fingerprint": _fingerprint(modules)}
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        archive.writestr(_MANIFEST, json.dumps(manifest))
        for path in (data_dir / DATABASE, *sorted((data_dir / _FILES).rglob("*"))):
            if path.is_file():
                archive.write(path, path.relative_to(data_dir))
    write_atomically(ARCHIVE, packed.getvalue())


def _fingerprint(modules: Iterable[str]) -> str:
    digest = hashlib.sha256(repr([metadata.version(library) for library in _LIBRARIES]).encode())
    sources = [path for package in _PACKAGES for path in (_ROOT / package).rglob("*.*") if _is_source(path)]
    for path in (*sorted(sources), *(_ROOT / module for module in modules)):
        digest.update(path.name.encode() + path.read_bytes())
    return digest.hexdigest()


def _is_source(path: Path) -> bool:
    return path.parent.name != "__pycache__" and path.is_file()
