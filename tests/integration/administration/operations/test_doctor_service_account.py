"""When run as root, `saanphaen doctor` checks file access with the permissions of the service's account."""

from __future__ import annotations

import json
import os
import pwd
import shutil
import socket
import subprocess
import sys
import sysconfig
import tempfile
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from http import HTTPStatus
from importlib import import_module
from pathlib import Path
from urllib.request import urlopen

import pytest

from saanphaen.web.cli.doctor import checks
from saanphaen.web.core.config.providers import read_providers
from saanphaen.web.core.config.system_user import acting_as
from saanphaen.workflows.install import open_engine
from tests.acceptance.administration.installation import ROOT
from tests.integration.administration.operations.conftest import Installation
from tests.soak.harness.site import free_port, wait_for
from tests.support.servers.openid_provider import open_provider

_JUDGED = ("providers", "anchors_key", "push", "backups", "certificates")


def failing(installation: Installation, *arguments: str) -> dict[str, str]:
    told = json.loads(installation("doctor", "--json", "--language", "en", *arguments).stdout)
    return {one["check"]: one["message"] for one in told["checks"] if one["status"] == "failing"}


@pytest.fixture
def open_place() -> Iterator[Path]:
    """A folder through which every account may go; pytest's own are for one alone."""
    with tempfile.TemporaryDirectory() as name:
        Path(name).chmod(0o755)
        yield Path(name)


def test_root_serves_as_the_account_of_the_service(open_place: Path) -> None:
    """Pages and worker started by root belong to the service's account, and so does what they write."""
    python = Path("/usr/bin/python3.11")  # one that every account may read
    if os.geteuid() != 0 or not python.exists() or sys.version_info[:2] != (3, 11):
        pytest.skip("needs root, and the tests must run on the system's Python 3.11")
    url = f"sqlite:///{open_place / 'data' / 'x.db'}"
    (open_place / "data").mkdir()
    open_engine(url).close()
    for path in (open_place / "data", *(open_place / "data").iterdir()):
        shutil.chown(path, "nobody", "nogroup")
    port = free_port()
    environment = {
        "PATH": os.environ["PATH"],
        "PYTHONPATH": os.pathsep.join([str(ROOT), sysconfig.get_path("purelib")]),
        "SAANPHAEN_SETTINGS": "",
        "SAANPHAEN_DATABASE_URL": url,
        "SAANPHAEN_DATA_DIR": str(open_place / "data"),
        "SAANPHAEN_SECRET_KEY": "k" * 40,
        "SAANPHAEN_PORT": str(port),
        "SAANPHAEN_WORKERS": "1",
    }
    for name in ("serve", "worker"):
        with (open_place / f"{name}.log").open("wb") as log:
            program = subprocess.Popen([python, "-m", "saanphaen.web.cli", name], env=environment, cwd=ROOT, stderr=log)
        try:
            wait_for(partial(_works, open_place / f"{name}.log", port if name == "serve" else 0), name, 120)
            assert Path(f"/proc/{program.pid}").stat().st_uid == pwd.getpwnam("nobody").pw_uid
        finally:
            program.terminate()
            program.wait(30)
        assert '"account": "nobody"' in (open_place / f"{name}.log").read_text("utf-8")
    owners = {path.owner() for path in (open_place / "data").rglob("*")}
    assert owners == {"nobody"}


def _works(log: Path, port: int) -> bool:
    if not port:
        return '"working"' in log.read_text("utf-8")
    with closing(socket.socket()) as probe:
        if probe.connect_ex(("127.0.0.1", port)) != 0:
            return False
    with urlopen(f"http://127.0.0.1:{port}/healthz", timeout=30) as answer:
        return bool(answer.status == HTTPStatus.OK)


def test_root_looks_with_the_rights_of_the_service(
    sqlite_url: str, no_pages: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    installation = Installation(sqlite_url, tmp_path / "data", no_pages)
    open_engine(sqlite_url).close()
    (tmp_path / "data" / "files").mkdir(parents=True)
    assert {"database", "data_dir"}.isdisjoint(failing(installation))
    if os.geteuid() != 0:  # others have only their own
        assert installation("doctor", "--as", "root").exit_code == 2
        return
    monkeypatch.setattr(checks, "unreadable_program", lambda: None)  # the tests' own may stand in root's home

    found = failing(installation, "--as", "nobody")

    assert found["database"].startswith("The account nobody may not read and write the database")
    assert found["data_dir"].startswith("The account nobody cannot store uploaded files")
    assert os.geteuid() == 0

    shutil.chown(tmp_path / "data", "nobody")
    assert failing(installation) == found
    assert installation("doctor").stderr.splitlines()[1] == "Account: nobody"
    assert installation("doctor", "--as", "no such account").exit_code == 2
    assert pwd.getpwuid((tmp_path / "data").stat().st_uid).pw_name == "nobody"


def test_whatever_the_service_may_not_use_is_named_with_the_command_that_fixes_it(
    sqlite_url: str, no_pages: dict[str, str], open_place: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    if os.geteuid() != 0:
        pytest.skip("only root can check another account's permissions")
    monkeypatch.setattr(checks, "unreadable_program", lambda: None)
    import_module("saanphaen.web.organization.accounts.authentication.openid_client")  # while root can still read it
    open_engine(sqlite_url).close()
    files = {name: open_place / name for name in ("providers.toml", "anchors.pem", "push.pem", "office-ca.pem")}
    for path in files.values():
        path.touch(0o600)
    (open_place / "backups").mkdir(0o755)
    with open_provider() as provider:
        named = {"name": "สมมติ", "issuer": provider.issuer, "client_id": "saanphaen", "client_secret": "quiet"}
        lines = "\n".join(f'{name} = "{value}"' for name, value in named.items())
        files["providers.toml"].write_text(f"[office]\n{lines}\n", "utf-8")
        environment = {
            **no_pages,
            "SAANPHAEN_SITE_URL": "https://plans.example.go.th",
            "SAANPHAEN_SIGN_IN_PROVIDERS": str(files["providers.toml"]),
            "SAANPHAEN_AUDIT_KEY": str(files["anchors.pem"]),
            "SAANPHAEN_PUSH_KEY": str(files["push.pem"]),
            "SAANPHAEN_BACKUP_DIR": str(open_place / "backups"),
            "SAANPHAEN_SECRET_KEY": "k" * 40,
            "PGSSLROOTCERT": str(files["office-ca.pem"]),
        }
        installation = Installation(sqlite_url, open_place / "data", environment)

        with acting_as(pwd.getpwnam("nobody")), pytest.raises(ValueError, match=r"account nobody .*chgrp nogroup"):
            read_providers(environment["SAANPHAEN_SIGN_IN_PROVIDERS"])  # as `serve` does
        found = failing(installation, "--as", "nobody")
        commands = {check: found[check].partition("`")[2].rstrip("`") for check in _JUDGED}
        for check, command in commands.items():
            assert "The account nobody may not use" in found[check]
            subprocess.run(["/bin/sh", "-c", command], check=True)
        fixed = failing(installation, "--as", "nobody")

    assert commands["providers"] == f"chgrp nogroup {files['providers.toml']} && chmod 640 {files['providers.toml']}"
    assert "providers" not in fixed
    assert "certificates" not in fixed
    assert not any("may not use" in fixed.get(check, "") for check in _JUDGED)
