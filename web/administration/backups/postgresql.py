"""Backs up PostgreSQL from one snapshot with pg_dump, and restores it in one transaction that checks the result."""

from __future__ import annotations

import errno
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from typing import Final

from sqlalchemy import Connection, inspect, text
from sqlalchemy.engine import URL

from saanphaen.engine import open_database
from saanphaen.web.administration.backups.archive import DUMPS, ProgressCallback
from saanphaen.web.administration.backups.data_folder import connect
from saanphaen.web.administration.backups.disk_space import SERVER_DISK_FULL
from saanphaen.web.administration.backups.dump_audit_trail import as_sqlite
from saanphaen.web.administration.backups.errors import BackupRefused, DiskFull, NoBackup, ProgramMissing, TargetInUse
from saanphaen.web.administration.backups.manifest import AuditState, Manifest
from saanphaen.web.administration.backups.postgresql_clients import choose_client, installation_advice
from saanphaen.web.administration.backups.postgresql_versions import major_version, read_dump_version
from saanphaen.web.administration.backups.stores import (
    AddedSetting,
    Dump,
    count_rows_by_table,
    read_schema_revision,
    referenced_upload_hashes,
    verify_audit_log,
)

_COPYING: Final = "Copying the database"
_LOADING: Final = "Loading the database"
_NO_SPACE: Final = b"No space left on device"
_POLL_SECONDS: Final = 0.2
_SCRIPT_HEADER_BYTES: Final = 4096
_TRANSACTION_TIMEOUT_SINCE: Final = 17
_COUNT_OTHER_CONNECTIONS: Final = text(
    "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()"
    " AND backend_type = 'client backend'"
)
_TRIGGER_FUNCTIONS: Final = text(
    "SELECT DISTINCT tgfoid::regprocedure::text FROM pg_trigger JOIN pg_class ON pg_class.oid = tgrelid"
    " WHERE NOT tgisinternal AND relnamespace = current_schema()::regnamespace"
)


def read_server_version(connection: Connection) -> str:
    """Return the server's version, such as `15.13 (Debian 15.13-1)`."""
    return str(connection.execute(text("SHOW server_version")).scalar_one())


class PostgresqlStore:
    """A PostgreSQL database. Its URL must point to the server itself, not to a connection pooler."""

    name = "postgresql"

    def __init__(self, url: URL) -> None:
        if "pooler" in url.query:
            raise BackupRefused(
                "Expected a url that leads to PostgreSQL itself, but this one leads to a pool; name the server and its"
                " port in the setting SAANPHAEN_DATABASE_SERVER, such as 127.0.0.1:5432."
            )
        self._url = url

    def dump(self, folder: Path, report_progress: ProgressCallback) -> Dump:
        """Run pg_dump on the same snapshot in which the rows are counted. Writers are not blocked."""
        path = folder / DUMPS[self.name]
        database = open_database(self._url)
        try:
            with database.connect() as connection, connection.begin():
                connection.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY"))
                version = read_server_version(connection)
                client = choose_client(version)
                if client.version < major_version(version):
                    raise ProgramMissing(
                        f"Expected client programs that can read PostgreSQL {version}, but pg_dump has version "
                        f"{client.version}: {installation_advice(major_version(version))}"
                    )
                revision = read_schema_revision(connection)
                if revision is None:
                    raise BackupRefused("Expected a database of Saanphaen, but the url names another one.")
                snapshot = connection.execute(text("SELECT pg_export_snapshot()")).scalar_one()
                self._run_dump(client.pg_dump, path, snapshot, report_progress)
                counts = count_rows_by_table(connection)
                files = referenced_upload_hashes(connection)
        finally:
            database.dispose()
        with as_sqlite(client.pg_restore, path, folder) as dumped:
            audit, findings = verify_audit_log(dumped, report_progress)
        return Dump(
            path=path,
            store=self.name,
            store_version=version,
            client_version=_version_of_dump(path),
            revision=revision,
            counts=counts,
            audit=audit,
            findings=findings,
            files=files,
        )

    @contextmanager
    def target(self) -> Iterator[PostgresqlTarget]:
        """Open the database as the target of a restore."""
        database = open_database(self._url)
        try:
            with database.connect() as connection:
                version = read_server_version(connection)
                tables = inspect(connection).get_table_names()
                functions = list(connection.execute(_TRIGGER_FUNCTIONS).scalars())
                is_ours = read_schema_revision(connection) is not None
        finally:
            database.dispose()  # this connection must not count as somebody else's
        target = PostgresqlTarget(
            self._url, version, _drop_script(tables, functions), is_empty=not tables, is_ours=is_ours
        )
        target.ensure_unused()
        yield target

    def _run_dump(self, program: str, path: Path, snapshot: str, report_progress: ProgressCallback) -> None:
        arguments = ["--format=custom", "--no-owner", "--no-privileges", f"--snapshot={snapshot}", f"--file={path}"]
        with tempfile.TemporaryFile() as error_output:
            process = subprocess.Popen(  # noqa: S603 - a program of PostgreSQL, found on the path
                [program, *arguments, "--dbname", _client_url(self._url)],
                env=_environment(self._url),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=error_output,
            )
            try:
                while process.poll() is None:
                    time.sleep(_POLL_SECONDS)
                    report_progress(_COPYING, path.stat().st_size if path.exists() else 0, 0)
            finally:
                if process.poll() is None:
                    process.terminate()
                    process.wait()
            if process.returncode:
                error_output.seek(0)
                errors = error_output.read()
                _raise_if_no_space(errors)
                raise BackupRefused(f"Expected pg_dump to copy the database, but: {_last_line(errors)}")


def verify_postgresql_dump(dump: Path, report_progress: ProgressCallback) -> AuditState:
    """Verify the audit trail inside a dump. This writes a temporary file beside the dump."""
    version = _version_of_dump(dump)
    client = choose_client(version)
    try:
        with as_sqlite(client.pg_restore, dump, dump.parent) as dumped:
            return verify_audit_log(dumped, report_progress)[0]
    except NoBackup as error:
        if client.version >= major_version(version):
            raise
        raise ProgramMissing(
            f"Expected client programs that can read a dump of pg_dump {version}, but pg_restore has version "
            f"{client.version}: {installation_advice(major_version(version))}"
        ) from error


class PostgresqlTarget:
    """The database whose tables are to be replaced."""

    def __init__(self, url: URL, server_version: str, drop_script: str, *, is_empty: bool, is_ours: bool) -> None:
        self._url = url
        self._server_version = server_version
        self._drop_sql = drop_script
        self.is_empty = is_empty
        self.is_ours = is_ours

    def ensure_unused(self) -> None:
        """Refuse a database to which others are connected.

        Raises:
            TargetInUse: Another client is connected.
        """
        database = open_database(self._url)
        try:
            with database.connect() as connection:
                if connection.execute(_COUNT_OTHER_CONNECTIONS).scalar_one():
                    summary = (TargetInUse.__doc__ or "").partition("\n")[0]
                    raise TargetInUse(f"{summary} A pool such as pgbouncer keeps connections open, too.")
        finally:
            database.dispose()

    def connect(self) -> AbstractContextManager[Connection]:
        """Connect to the database."""
        return connect(self._url)

    def load(self, dump: Path, manifest: Manifest, added: AddedSetting, report_progress: ProgressCallback) -> str:
        """Drop the tables, load the dump and check it in one transaction, which any mismatch rolls back.

        The returned note about the old database is empty, because PostgreSQL's old tables are not kept.
        """
        self.ensure_unused()
        if manifest.store == "sqlite":
            from saanphaen.web.administration.backups.move import move_to_postgresql  # It needs the optional driver.

            move_to_postgresql(
                dump, self._url, manifest, added, drop_script=self._drop_sql, report_progress=report_progress
            )
            return ""
        client = choose_client(self._server_version, dump_version=_version_of_dump(dump))
        report_progress(_LOADING, 0, 0)
        with tempfile.TemporaryDirectory(dir=dump.parent) as name:
            script = Path(name) / "load.sql"
            self._write_script(client.pg_restore, dump, script)
            before = Path(name) / "before.sql"
            after = Path(name) / "after.sql"
            before.write_text(self._drop_sql, "utf-8")
            after.write_text(_verification_script(manifest.counts, manifest.audit) + _insert_script(added), "utf-8")
            files = [part for file in (before, script, after) for part in ("--file", str(file))]
            result = subprocess.run(  # noqa: S603 - a program of PostgreSQL, found on the path
                [
                    client.psql,
                    "--no-psqlrc",
                    "--quiet",
                    "--single-transaction",
                    "--set=ON_ERROR_STOP=1",
                    "--output=/dev/null",
                    *files,
                    "--dbname",
                    _client_url(self._url),
                ],
                env=_environment(self._url),
                stdin=subprocess.DEVNULL,
                capture_output=True,
                check=False,
            )
        if result.returncode:
            if _NO_SPACE in result.stderr:
                raise DiskFull(SERVER_DISK_FULL)
            raise NoBackup(f"Expected the dump to load, but: {_first_error(result.stderr)} Nothing was changed.")
        return ""

    def _write_script(self, pg_restore: str, dump: Path, script: Path) -> None:
        result = subprocess.run(  # noqa: S603 - a program of PostgreSQL, found on the path
            [
                pg_restore,
                "--no-owner",
                "--no-privileges",
                "--no-comments",
                "--file",
                str(script),
                str(dump),
            ],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            check=False,
        )
        if result.returncode:
            _raise_if_no_space(result.stderr)
            raise NoBackup(f"Expected a dump of PostgreSQL, but: {_first_error(result.stderr)}")
        if major_version(self._server_version) < _TRANSACTION_TIMEOUT_SINCE:
            _disable_transaction_timeout(script)


def _drop_script(tables: list[str], functions: list[str]) -> str:
    """Return the SQL that drops the given tables and trigger functions."""
    drops = [f'DROP TABLE IF EXISTS "{name}" CASCADE;' for name in tables]
    drops += [f"DROP FUNCTION IF EXISTS {name} CASCADE;" for name in functions]
    return "\n".join(["SET lock_timeout = '10s';", *drops, ""])


def _verification_script(counts: Mapping[str, int], audit: AuditState) -> str:
    """Return SQL that aborts the transaction if the row counts or chain heads differ from the manifest."""
    checks = [
        f"""IF (SELECT count(*) FROM public."{name}") <> {rows} THEN RAISE EXCEPTION 'other rows in {name}'; END IF;"""  # noqa: S608
        for name, rows in counts.items()
    ]
    chains = "SELECT id, history_count, history_head FROM public.bpm_process_instance"
    if "bpm_removal" in counts:  # The backups of earlier releases have no such table.
        chains += " UNION ALL SELECT instance_id, seq, hash FROM public.bpm_removal"
    heads = (
        "SELECT encode(sha256(convert_to(coalesce(string_agg(id || ':' || history_count || ':' ||"  # noqa: S608
        " encode(history_head, 'hex') || chr(10), '' ORDER BY id), ''), 'UTF8')), 'hex')"
        f" FROM ({chains}) AS chains"
    )
    checks.append(f"IF ({heads}) <> '{audit.heads}' THEN RAISE EXCEPTION 'other heads of the audit trail'; END IF;")
    return "DO $check$ BEGIN\n" + "\n".join(checks) + "\nEND $check$;\n"


def _insert_script(added: AddedSetting) -> str:
    """Return SQL that adds a setting. Its texts are in hexadecimal, so they need no quoting."""
    name, value = (
        f"convert_from(decode('{text.encode().hex()}', 'hex'), 'UTF8')" for text in (added.name, added.value)
    )
    return f"INSERT INTO public.plan_setting (name, value) VALUES ({name}, {value});\n"  # noqa: S608


def _disable_transaction_timeout(script: Path) -> None:
    """Comment out a setting that pg_restore writes since version 17, and that earlier servers refuse."""
    with script.open("r+b") as file:
        position = file.read(_SCRIPT_HEADER_BYTES).find(b"\nSET transaction_timeout = 0;\n")
        if position >= 0:
            file.seek(position + 1)
            file.write(b"-- ")


def _version_of_dump(dump: Path) -> str:
    with dump.open("rb") as file:
        return read_dump_version(file)


def _client_url(url: URL) -> str:
    """Return the URL for PostgreSQL's client programs.

    The password is passed in the environment, where process listings do not show it.
    """
    query = url.difference_update_query(["password"]).query
    client_url = URL.create("postgresql", url.username, None, url.host, url.port, url.database, query)
    return client_url.render_as_string()


def _environment(url: URL) -> dict[str, str]:
    password = url.normalized_query.get("password", (url.password,))[-1]
    credentials = {"PGPASSWORD": str(password)} if password is not None else {}
    return {**os.environ, "PGTZ": "UTC", "LC_ALL": "C", "PGAPPNAME": "saanphaen backup", **credentials}


def _raise_if_no_space(error_output: bytes) -> None:
    """Report that a client program filled this machine's disk, which says nothing about the backup."""
    if _NO_SPACE in error_output:
        raise OSError(errno.ENOSPC, _NO_SPACE.decode())


def _last_line(error_output: bytes) -> str:
    return next(reversed(error_output.decode("utf-8", "replace").strip().splitlines()), "it ended without a word")


def _first_error(error_output: bytes) -> str:
    lines = error_output.decode("utf-8", "replace").strip().splitlines()
    return next((line for line in lines if "ERROR" in line or "error" in line), next(iter(lines), "no word."))
