"""`make fixture VERSION=1.2.3`: builds a release's fixture databases, once, with that release's code.

For SQLite and for PostgreSQL: instances at every kind of wait, a planning year at half-time, a plan with its documents,
running cases on shipped and on edited diagrams, a province and its cluster with their records, an office with its own
templates, diagrams from the step dialog, contracts beside sheets, and accepted offers. The fixture also holds the
deployed files, an uploaded file, sealed letters and exchange files, and a manifest with the expected outcomes.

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
from collections.abc import Callable
from pathlib import Path
from typing import Any, Final

from sqlalchemy import make_url, text

from saanphaen.engine import head_revision, open_database, sqlite3
from tests.benchmarks.throwaway_postgres import Postgres, find_binaries, throw_away_server
from tests.upgrades import (
    cases,
    customisations,
    dialog_steps,
    documents,
    funding,
    installations,
    json_output,
    planning,
    spending,
    story,
)
from tests.upgrades.promises import INTERFACE, PROMISES, promised
from tests.upgrades.records import UNITS

_DEPLOYED: Final = (
    "SELECT d.key, d.version, f.name, r.content FROM bpm_process_definition d"
    " JOIN bpm_bundle_file f ON f.definition_id = d.id JOIN bpm_resource r ON r.sha256 = f.sha256"
)
RELEASES: Final = Path(__file__).resolve().parents[1] / "fixtures" / "releases"
CHECKSUMS: Final = RELEASES.with_name("release_checksums.json")


def build(version: str) -> Path:
    """Write the fixture of a version.

    Raises:
        SystemExit: There is one already, or no PostgreSQL on this machine.
    """
    logging.disable(logging.CRITICAL)  # the story has failures in it
    binaries = find_binaries()
    if binaries is None:
        raise SystemExit("Expected PostgreSQL's programs on this machine, but found none.")
    folder = RELEASES / version
    if folder.exists():
        raise SystemExit(
            f"Expected a version that left nothing behind yet, but there is {folder}; it is never made anew."
        )
    with tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as place:
        unfinished = Path(place, version)  # A build that fails leaves nothing among the releases.
        unfinished.mkdir()
        _fill(unfinished, binaries, Path(place))
        interface = Path(place, "interface")
        json_output.record(unfinished, interface, Path(place, "commands"))
        promises = json.dumps(promised(), ensure_ascii=False, indent=1, sort_keys=True)
        (interface / PROMISES.name).write_text(promises + "\n", "utf-8")
        shutil.copytree(unfinished, folder)
        shutil.rmtree(INTERFACE)
        shutil.copytree(interface, INTERFACE)
    checksums = json.loads(CHECKSUMS.read_text("utf-8")) | {version: checksum(folder)}
    CHECKSUMS.write_text(json.dumps(checksums, indent=1) + "\n", "utf-8")
    return folder


def checksum(folder: Path) -> str:
    """Return one hash of the names and contents of all files in a fixture."""
    files = {path.relative_to(folder).as_posix(): path for path in folder.rglob("*") if path.is_file()}
    lines = (f"{hashlib.sha256(files[name].read_bytes()).hexdigest()} {name}\n" for name in sorted(files))
    return hashlib.sha256("".join(lines).encode()).hexdigest()


def _fill(folder: Path, binaries: Path, place: Path) -> None:
    with throw_away_server(binaries) as admin:
        server = Postgres(admin)
        manifests = {
            "sqlite": _write(
                lambda name: f"sqlite:///{place}/{name}.db",
                lambda name, url: _keep_sqlite(url, folder / f"{name}.db.gz"),
                folder,
                "sqlite",
            ),
            "postgresql": _write(
                lambda _name: server.create_empty(),
                lambda name, url: _keep_postgresql(binaries, url, folder / f"{name}.sql.gz"),
                folder,
                "postgresql",
            ),
        }
    for name in ("waits", "planning", "steps"):
        _keep_files(f"sqlite:///{place}/{name}.db", folder / "files")
    stored = {kind: one.pop("documents") for kind, one in manifests.items()}  # random ids make their hashes differ
    (folder / documents.EXPECTED).write_text(json.dumps(stored, ensure_ascii=False, indent=1) + "\n", "utf-8")
    if manifests["postgresql"] != manifests["sqlite"]:
        raise SystemExit("Expected the same story on both databases, but they differ.")
    manifest = {"version": folder.name, "revision": head_revision(), **manifests["sqlite"]}
    if missing := cases.processes_without_case(manifest):
        raise SystemExit(f"Expected a running case of every shipped process, but found none of {sorted(missing)}.")
    (folder / "manifest.json").write_text(json.dumps(manifest, ensure_ascii=False, indent=1) + "\n", "utf-8")


def _write(url_of: Callable[[str], str], keep: Callable[[str, str], None], folder: Path, kind: str) -> dict[str, Any]:
    url = url_of("waits")
    stage = story.Stage(url)
    runs, job = story.begin(stage)
    moment, stands, acts = stage.clock.now().isoformat(), stage.told(runs), story.acts(job)
    stage.close()
    keep("waits", url)
    stage = story.Stage(url, moment)
    kept_runs = dict(runs)
    for act in acts:
        stage.perform(act, runs)
    waits = {"moment": moment, "runs": kept_runs, "stands": stands, "acts": acts, "ends": stage.told(runs)}
    waits["whole"] = stage.whole()
    stage.close()

    url = url_of("planning")
    planning.begin(url)
    stands = planning.standing(url)
    keep("planning", url)
    year = {"played": planning.HALF, "stands": stands, "ends": planning.go_on(url, planning.HALF)}

    url = url_of("documents")
    stored = documents.write(url)
    keep("documents", url)

    manifest = {"waits": waits, "planning": year, "documents": stored}
    writers = {
        "cases": cases.write_shipped,
        "edited": cases.write_edited,
        "spending": spending.write,
        "funding": funding.write,
    }
    for name, write in writers.items():
        url = url_of(name)
        manifest[name] = write(url)
        keep(name, url)

    manifest["steps"] = _write_steps(url_of("steps"), keep)

    _write_customised(url_of("customised"), keep, folder)

    sealed = folder / "sealed" / kind
    urls = {name: url_of(name) for name in UNITS}
    with tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as data_dir:
        manifest["records"] = installations.write(urls, Path(data_dir), sealed)
        for name, url in urls.items():
            keep(name, url)
        manifest["records"]["results"] = installations.continue_work(urls, Path(data_dir), sealed, manifest["records"])
    return manifest


def _write_steps(url: str, keep: Callable[[str, str], None]) -> dict[str, Any]:
    stored = dialog_steps.write(url)
    keep("steps", url)
    with (
        tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as data_dir,
        dialog_steps.StepsOffice.opened(url, Path(data_dir), stored["moment"]) as office,
    ):
        return stored | {"results": dialog_steps.finish(office, stored["cases"])}


def _write_customised(url: str, keep: Callable[[str, str], None], folder: Path) -> None:
    with tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as data_dir:
        moment = customisations.write(url, Path(data_dir), folder)
        keep("customised", url)
        customisations.record(url, Path(data_dir), folder, moment)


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
    print(build(sys.argv[1]))
