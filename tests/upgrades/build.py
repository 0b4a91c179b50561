"""`make fixture VERSION=1.2.3 PARTS="steps records"`: builds a release's fixture databases, once, with its code.

Each part is built for SQLite and for PostgreSQL. Name only the parts whose stored form has changed since the earlier
fixtures, which then supply the rest. Without `PARTS`, the fixture is complete and also holds the deployed files.

| Part | What it holds |
| --- | --- |
| `waits` | Instances at every kind of wait. |
| `planning` | A planning year at half-time. |
| `documents` | A submitted plan with its documents. |
| `cases`, `edited` | Running cases on the shipped diagrams, and on an office's versions of them. |
| `steps` | Requests on diagrams from the step dialog. |
| `customised` | An office's own templates. |
| `funding` | Accepted offers within one installation. |
| `records` | A province and its cluster with their records, sealed letters and exchange files. |
| `corrections` | Corrected answers, allotment letters, confirmed funders, drafts and an absence. |

- `manifest.json` describes the cases and records, with the release's own results. These include wrong ones, so a test
  that expects a corrected figure names it.
- `documents.json` has the hashes of a submitted plan's content, documents and letters.
- `sealed/` has sealed letters and exchange files with their certificates, but no private key.
- `customised.json` and `data/` have the results of an office's own templates, and its file store.

Older fixtures lack some of these, and those of development builds are named after their commits. Version 1.0.0 is
commit `2fb75b350`, whose fixture supplements the one named `1.0.0`.

The command also replaces the recorded interface in `tests/fixtures/interface/` with this release's: `promises.json`, and
the command lines in `json_output.json` with their `inputs/` and the fields that they print with `--json`.
"""

from __future__ import annotations

import gzip
import hashlib
import json
import logging
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Collection
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, Final

from sqlalchemy import make_url, text

from saanphaen.engine import head_revision, open_database, sqlite3
from tests.benchmarks.throwaway_postgres import Postgres, find_binaries, throw_away_server
from tests.upgrades import (
    cases,
    corrections,
    customisations,
    dialog_steps,
    documents,
    funding,
    installations,
    json_output,
    planning,
    story,
)
from tests.upgrades.office import Office
from tests.upgrades.promises import INTERFACE, PROMISES, promised
from tests.upgrades.records import UNITS

_DEPLOYED: Final = (
    "SELECT d.key, d.version, f.name, r.content FROM bpm_process_definition d"
    " JOIN bpm_bundle_file f ON f.definition_id = d.id JOIN bpm_resource r ON r.sha256 = f.sha256"
)
RELEASES: Final = Path(__file__).resolve().parents[1] / "fixtures" / "releases"
CHECKSUMS: Final = RELEASES.with_name("release_checksums.json")


def build(version: str, parts: Collection[str] = ()) -> Path:
    """Write the fixture of a version, with all parts unless some are named.

    Raises:
        SystemExit: There is one already, a part is unknown, or this machine has no PostgreSQL.
    """
    logging.disable(logging.CRITICAL)  # the story has failures in it
    binaries = find_binaries()
    if binaries is None:
        raise SystemExit("Expected PostgreSQL's programs on this machine, but found none.")
    if unknown := set(parts) - _PARTS.keys():
        raise SystemExit(f"Expected parts among {list(_PARTS)}, but got {sorted(unknown)}.")
    folder = RELEASES / version
    if folder.exists():
        raise SystemExit(f"Expected a version without a fixture, but there is {folder}.")
    with tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as place:
        unfinished = Path(place, version)  # A build that fails leaves nothing among the releases.
        unfinished.mkdir()
        manifest = {"version": version, "revision": head_revision()}
        if parts:
            manifest["supplements"] = _newest_complete_fixture().name
        manifest |= _fill(unfinished, parts or _PARTS, binaries, Path(place))
        if not parts:
            for name in ("waits", "planning", "steps"):
                _keep_files(f"sqlite:///{place}/{name}.db", unfinished / "files")
        if missing := cases.processes_without_case([*read_manifests().values(), manifest]):
            raise SystemExit(f"Expected a running case of every shipped process, but found none of {sorted(missing)}.")
        _write_json(unfinished / "manifest.json", manifest)
        interface = Path(place, "interface")
        json_output.record(_newest_complete_fixture() if parts else unfinished, interface, Path(place, "commands"))
        promises = json.dumps(promised(), ensure_ascii=False, indent=1, sort_keys=True)
        (interface / PROMISES.name).write_text(promises + "\n", "utf-8")
        shutil.copytree(unfinished, folder)
        shutil.rmtree(INTERFACE)
        shutil.copytree(interface, INTERFACE)
    _write_json(CHECKSUMS, json.loads(CHECKSUMS.read_text("utf-8")) | {version: checksum(folder)})
    return folder


def read_manifests() -> dict[str, dict[str, Any]]:
    """Return the manifest of each fixture, by its name."""
    return {folder.name: json.loads((folder / "manifest.json").read_bytes()) for folder in sorted(RELEASES.iterdir())}


def checksum(folder: Path) -> str:
    """Return one hash of the names and contents of all files in a fixture."""
    files = {path.relative_to(folder).as_posix(): path for path in folder.rglob("*") if path.is_file()}
    lines = (f"{hashlib.sha256(files[name].read_bytes()).hexdigest()} {name}\n" for name in sorted(files))
    return hashlib.sha256("".join(lines).encode()).hexdigest()


def _newest_complete_fixture() -> Path:
    revisions = {name: each["revision"] for name, each in read_manifests().items() if "supplements" not in each}
    return RELEASES / max(revisions, key=revisions.__getitem__)


def _write_json(path: Path, content: object) -> None:
    path.write_text(json.dumps(content, ensure_ascii=False, indent=1) + "\n", "utf-8")


@dataclass(frozen=True)
class _Target:
    """One kind of database, on which the parts are written."""

    kind: str
    folder: Path  # of the fixture
    create: Callable[[str], str]  # returns the URL of an empty database with this name
    keep: Callable[[str, str], None]  # copies the database with this name and URL into the fixture


def _fill(folder: Path, parts: Collection[str], binaries: Path, place: Path) -> dict[str, Any]:
    """Write the parts on both databases, and return what they add to the manifest."""
    with throw_away_server(binaries) as admin:
        server = Postgres(admin)
        sqlite = _Target(
            "sqlite",
            folder,
            lambda name: f"sqlite:///{place}/{name}.db",
            lambda name, url: _keep_sqlite(url, folder / f"{name}.db.gz"),
        )
        postgresql = _Target(
            "postgresql",
            folder,
            lambda _name: server.create_empty(),
            lambda name, url: _keep_postgresql(binaries, url, folder / f"{name}.sql.gz"),
        )
        results = {target.kind: {part: _PARTS[part](target) for part in parts} for target in (sqlite, postgresql)}
    if "documents" in parts:  # Random IDs make their hashes differ between the databases.
        _write_json(folder / documents.EXPECTED, {kind: result.pop("documents") for kind, result in results.items()})
    if results["postgresql"] != results["sqlite"]:
        raise SystemExit("Expected the same story on both databases, but they differ.")
    return {part: result for part, result in results["sqlite"].items() if result is not None}


def _write_database(name: str, write: Callable[[str], dict[str, Any]], target: _Target) -> dict[str, Any]:
    url = target.create(name)
    stored = write(url)
    target.keep(name, url)
    return stored


def _write_waits(target: _Target) -> dict[str, Any]:
    url = target.create("waits")
    stage = story.Stage(url)
    runs, job = story.begin(stage)
    moment, stands, acts = stage.clock.now().isoformat(), stage.told(runs), story.acts(job)
    stage.close()
    target.keep("waits", url)
    stage = story.Stage(url, moment)
    kept_runs = dict(runs)
    for act in acts:
        stage.perform(act, runs)
    waits = {"moment": moment, "runs": kept_runs, "stands": stands, "acts": acts, "ends": stage.told(runs)}
    waits["whole"] = stage.whole()
    stage.close()
    return waits


def _write_planning(target: _Target) -> dict[str, Any]:
    url = target.create("planning")
    planning.begin(url)
    stands = planning.standing(url)
    target.keep("planning", url)
    return {"played": planning.HALF, "stands": stands, "ends": planning.go_on(url, planning.HALF)}


def _write_steps(target: _Target) -> dict[str, Any]:
    url = target.create("steps")
    stored = dialog_steps.write(url)
    target.keep("steps", url)
    with (
        tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as data_dir,
        dialog_steps.StepsOffice.opened(url, Path(data_dir), stored["moment"]) as office,
    ):
        return stored | {"results": dialog_steps.finish(office, stored["cases"])}


def _write_corrections(target: _Target) -> dict[str, Any]:
    url = target.create("corrections")
    stored = corrections.write(url)
    target.keep("corrections", url)
    with (
        tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as data_dir,
        Office.opened(url, Path(data_dir), stored["moment"]) as office,
    ):
        return stored | {"results": corrections.continue_work(office)}


def _write_customised(target: _Target) -> None:
    url = target.create("customised")
    with tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as data_dir:
        moment = customisations.write(url, Path(data_dir), target.folder)
        target.keep("customised", url)
        customisations.record(url, Path(data_dir), target.folder, moment)


def _write_records(target: _Target) -> dict[str, Any]:
    sealed = target.folder / "sealed" / target.kind
    urls = {name: target.create(name) for name in UNITS}
    with tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as data_dir:
        stored = installations.write(urls, Path(data_dir), sealed)
        for name, url in urls.items():
            target.keep(name, url)
        return stored | {"results": installations.continue_work(urls, Path(data_dir), sealed, stored)}


_PARTS: Final[dict[str, Callable[[_Target], dict[str, Any] | None]]] = {
    "waits": _write_waits,
    "planning": _write_planning,
    "documents": partial(_write_database, "documents", documents.write),
    "cases": partial(_write_database, "cases", cases.write_shipped),
    "edited": partial(_write_database, "edited", cases.write_edited),
    "steps": _write_steps,
    "customised": _write_customised,
    "funding": partial(_write_database, "funding", funding.write),
    "records": _write_records,
    "corrections": _write_corrections,
}


def _keep_sqlite(url: str, target: Path) -> None:
    source = sqlite3.connect(str(make_url(url).database))
    with tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as place:
        source.execute("VACUUM INTO ?", (f"{place}/copy.db",))
        source.close()
        _write_packed(target, Path(place, "copy.db").read_bytes())


def _keep_postgresql(binaries: Path, url: str, target: Path) -> None:
    plain = make_url(url).set(drivername="postgresql").render_as_string(hide_password=False)
    dump = [str(binaries / "pg_dump"), "--no-owner", "--no-privileges", "--inserts", "--rows-per-insert=200", plain]
    told = subprocess.run(dump, check=True, capture_output=True, text=True).stdout
    # Commands of psql, and what only this server's version knows, are left out: any server reads the rest.
    left_out = ("\\restrict", "\\unrestrict", "SET transaction_timeout")
    kept = [line for line in told.split("\n") if not line.startswith(left_out)]
    _write_packed(target, "\n".join(kept).encode())


def _write_packed(target: Path, content: bytes) -> None:
    target.write_bytes(gzip.compress(content, compresslevel=9, mtime=0))


def _keep_files(url: str, folder: Path) -> None:
    """Write what was deployed, a folder for each version of a process."""
    database = open_database(url)
    with database.connect() as connection:
        rows = connection.execute(text(_DEPLOYED)).all()
    database.dispose()
    for key, version, name, content in rows:
        place = folder / f"{key}-{version}"
        place.mkdir(parents=True, exist_ok=True)
        (place / name).write_bytes(bytes(content))


if __name__ == "__main__":
    print(build(sys.argv[1], sys.argv[2:]))
