"""The generated configuration files work with their programs, such as systemd, cron and PgBouncer."""

from __future__ import annotations

import datetime as dt
import gzip
import os
import re
import shutil
import subprocess
import tempfile
from dataclasses import replace
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path
from ssl import create_default_context

import pytest

from saanphaen.web.cli.init import cron
from saanphaen.web.cli.init.choices import InstallationChoices, settings_text
from saanphaen.web.cli.init.cron import cron_file, rotation_file
from saanphaen.web.cli.init.proxies import nginx_file, pgbouncer_file
from saanphaen.web.cli.init.services import SYSTEMD_START_COMMAND, build_service, write_services
from saanphaen.web.cli.init.systemd import _HOMES, _TEMPORARY, units_of, write_units
from saanphaen.web.core.config import service_files
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import MACHINE
from tests.scale import programs
from tests.soak.harness.site import free_port, wait_for
from tests.support.environment.programs import program
from tests.support.servers.fake_dns import refusing_port

DOCS = Path(__file__).resolve().parents[4] / "docs"
SETTINGS = Settings(
    database_url="postgresql://saanphaen@10.0.0.20/saanphaen",
    data_dir=Path("/var/lib/saanphaen"),
    site_url="https://plans.example.go.th",
    backup_dir=Path("/var/backups/saanphaen"),
)


def verify(units: list[str]) -> str:
    """Return what systemd says of units; nothing where all is well."""
    done = subprocess.run(
        [program("systemd-analyze"), "verify", "--man=no", *units], capture_output=True, text=True, check=False
    )
    return done.stderr


@pytest.mark.parametrize(("folder", "option"), [(_HOMES[0], "ProtectHome=no"), (_TEMPORARY[0], "PrivateTmp=no")])
def test_every_service_can_read_the_exported_anchors(folder, option):
    service = build_service(MACHINE, replace(SETTINGS, audit_export_dir=Path(folder) / "anchors"), "root")
    units = units_of(service)

    assert option in units["saanphaen-web.service"]
    assert option in units["saanphaen-doctor.service"]


def test_systemd_takes_the_units(tmp_path: Path) -> None:
    settings = replace(SETTINGS, audit_export_dir=Path("/mnt/audit anchors"))
    about = build_service(tmp_path / "100 % ของจังหวัด", settings, "root")
    paths = [str(path).replace("@.", "@1.") for path, _is_new in write_units(tmp_path, about)]

    assert verify(paths) == ""
    started = {name for name in SYSTEMD_START_COMMAND.split() if name.startswith("saanphaen-")}
    assert {name if "." in name else f"{name}.service" for name in started} <= {Path(path).name for path in paths}
    web, worker, backup = (tmp_path / f"saanphaen-{name}.service" for name in ("web", "worker@", "backup"))
    assert "\nReadWritePaths=/var/lib/saanphaen\n" in web.read_text()
    assert '\nReadWritePaths=/var/lib/saanphaen "-/mnt/audit anchors"\n' in worker.read_text()
    assert "\nReadWritePaths=/var/lib/saanphaen -/var/backups/saanphaen\n" in backup.read_text()

    web.write_text(web.read_text().replace("UMask=0077", "UMask=0077 # for itself"))
    assert "OnCalendar=*-*-* 02:15 Asia/Bangkok\n" in (tmp_path / "saanphaen-backup.timer").read_text()
    assert "0077 # for itself" in verify([str(web)])  # that parser does find a comment behind a value


@pytest.mark.parametrize("backup_dir", [None, Path("/var/backups/saanphaen")])
def test_the_command_that_starts_the_services_names_units_that_are_there(
    tmp_path: Path, backup_dir: Path | None
) -> None:
    """An installation of before has no folder for backups; of several units systemd starts none if one is missing."""
    written: set[str] = set()

    start = write_services(
        tmp_path / "environment",
        replace(SETTINGS, backup_dir=backup_dir),
        account="root",
        units=str(tmp_path),
        report_file=lambda _what, where, **_about: written.add(Path(str(where)).name),
    )

    started = [name.replace("@1", "@") for name in start.split() if name.startswith("saanphaen-")]
    assert {name if name.endswith(".timer") else f"{name}.service" for name in started} <= written
    assert ("saanphaen-backup.timer" in started) is (backup_dir is not None)


def test_cron_takes_the_lines_whole(tmp_path: Path) -> None:
    lines = [line for line in cron_file(tmp_path / "100 %", dt.UTC).splitlines() if line[0] in "*14"]

    assert [line.partition(" root ")[0] for line in lines] == ["* * * * *"] * 2 + ["15 19 * * *", "45 0 * * *"]
    for line in lines:
        command = line.split(" root ")[1]
        # crontab(5): a percent sign ends the command, unless a backslash stands before it.
        kept = re.split(r"(?<!\\)%", command)[0].replace(r"\%", "%")
        assert kept.endswith(("2>&1", "doctor --quiet --mail --language th"))  # cron mails what the doctor says
        assert str(tmp_path / "100 %") in kept
        subprocess.run(["/bin/sh", "-n", "-c", kept], check=True)
    if shutil.which("crontab"):
        (tmp_path / "tab").write_text("\n".join(line.replace(" root ", " ") for line in lines) + "\n")
        subprocess.run(["crontab", "-n", str(tmp_path / "tab")], check=True)


def test_where_cron_is_missing_the_beginning_ends_with_the_command_that_brings_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Containers have /etc/cron.d, but no cron."""
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(cron, "LOGROTATE_FILE", tmp_path / "none" / "saanphaen")
    for name in ("CRON", "CRON_INIT_SCRIPT", "SYSTEMD_RUNTIME_DIR"):
        monkeypatch.setattr(service_files, name, tmp_path / name)
    monkeypatch.setattr(service_files, "UNITS", tmp_path / "none")

    def ends() -> str:
        return write_services(
            MACHINE, Settings(), account="saanphaen", units=None, report_file=lambda *_, **_told: None
        )

    assert ends() == "apt-get install --yes cron logrotate && service cron start"
    (tmp_path / "CRON_INIT_SCRIPT").touch()
    assert ends() == "service cron start"


def test_cron_starts_again_what_has_stopped_and_never_twice(tmp_path: Path) -> None:
    (line,) = [line for line in cron_file(MACHINE).splitlines() if " serve " in line]
    command = re.sub(r"\S+ serve >>\S+", f"sh -c 'echo started >>{tmp_path}/log; read end' >>{tmp_path}/out", line)
    command = command.split(" root ")[1].replace("/run/", f"{tmp_path}/")

    def begin() -> subprocess.Popen[bytes]:
        return subprocess.Popen(["/bin/sh", "-c", command], stdin=subprocess.PIPE)

    def started() -> int:
        return (tmp_path / "log").read_text().count("started") if (tmp_path / "log").exists() else 0

    first = begin()
    wait_for(lambda: started() == 1, "the first")
    assert begin().communicate(timeout=60) == (None, None)  # the next minute
    assert started() == 1
    first.communicate(b"\n", timeout=60)
    begin().communicate(b"\n", timeout=60)
    assert started() == 2
    (tmp_path / "saanphaen.stopped").touch()
    begin().communicate(timeout=60)
    assert started() == 2


def test_logrotate_keeps_at_least_90_days() -> None:
    (weeks,) = re.findall(r"weekly\s+rotate (\d+)", rotation_file())

    assert int(weeks) * 7 >= 90


def test_logrotate_copies_the_log_that_services_keep_open(tmp_path: Path) -> None:
    log, rules = tmp_path / "saanphaen.log", tmp_path / "rules"
    rules.write_text(rotation_file().replace("/var/log", str(tmp_path)))
    assert str(log) in rules.read_text()
    assert ">>/var/log/saanphaen.log" in cron_file(MACHINE)
    rotate = [program("logrotate"), "--force", "--state", str(tmp_path / "state"), str(rules)]

    with log.open("a") as service:
        for line in ("first", "second"):
            service.write(f"{line}\n")
            service.flush()
            assert log.read_text() == f"{line}\n"
            subprocess.run(rotate, check=True)

    assert (tmp_path / "saanphaen.log.1").read_text() == "second\n"
    assert gzip.decompress((tmp_path / "saanphaen.log.2.gz").read_bytes()) == b"first\n"


def test_a_new_machine_gives_the_database_the_password_of_the_settings(tmp_path: Path) -> None:
    """The lines of docs/administration/backups.md, as a shell reads them."""
    lines = (DOCS / "administration" / "backups.md").read_text("utf-8").splitlines()
    (at,) = [at for at, line in enumerate(lines) if line == ". /srv/copy/etc/saanphaen/environment"]
    wishes = InstallationChoices(
        database_url="postgresql://saanphaen:se-cr_et@localhost/saanphaen",
        data_dir=tmp_path / "ข้อมูล แผน",
        site_url="https://plans.example.go.th",
    )
    (tmp_path / "environment").write_text(settings_text(wishes, audit_key=tmp_path / "key.pem"), "utf-8")
    script = "\n".join(lines[at : at + 3]).replace("/srv/copy/etc/saanphaen", str(tmp_path)).partition(" | ")[0]

    told = subprocess.run(["/bin/sh", "-ec", script], capture_output=True, text=True, check=True).stdout

    assert told == "CREATE ROLE saanphaen LOGIN PASSWORD 'se-cr_et'\n"


def test_nginx_serves_by_its_file_and_says_in_thai_that_no_page_answers(tmp_path: Path) -> None:
    program("nginx")
    program("openssl")
    asked = [
        line
        for line in (DOCS / "administration" / "deployment.md").read_text("utf-8").splitlines()
        if line.startswith("openssl req ")
    ]
    script = "\n".join(["name=localhost", *asked]).replace("-out saanphaen.csr", f"-out {tmp_path}/request.pem")
    for written, here in (
        ("/etc/ssl/certs/saanphaen.pem", "certificate.pem"),
        ("/etc/ssl/private/saanphaen.key", "key.pem"),
    ):
        script = script.replace(written, f"{tmp_path}/{here}")
    subprocess.run(["/bin/sh", "-ec", script], check=True, capture_output=True)
    assert "CERTIFICATE REQUEST" in (tmp_path / "request.pem").read_text()
    port, plain = free_port(), free_port()
    with refusing_port() as closed:
        text = nginx_file(replace(SETTINGS, site_url=f"https://plans.example.go.th:{port}", port=closed))
        for written, here in (
            ("/etc/ssl/certs/saanphaen.pem", f"{tmp_path}/certificate.pem"),
            ("/etc/ssl/private/saanphaen.key", f"{tmp_path}/key.pem"),
            (f"listen {port} ssl;", f"listen 127.0.0.1:{port} ssl;"),
            ("/var/log/nginx/saanphaen.log", f"{tmp_path}/log"),
            ("listen 80;", f"listen 127.0.0.1:{plain};"),
        ):
            assert written in text
            text = text.replace(written, here)
        with programs.proxying(tmp_path, text, port=port):
            secure = HTTPSConnection(
                "localhost", port, context=create_default_context(cafile=tmp_path / "certificate.pem")
            )
            secure.request("GET", "/tasks")
            answer = secure.getresponse()
            said = answer.read().decode()
            secure.request("GET", "/p/receipt/4K7M-92PX-A3TD")
            assert secure.getresponse().read().decode() == said
            secure.close()
            leads_to = {_leads_to(at) for at in (plain, port)}  # https:// was left out

    assert (answer.status, answer.headers["Content-Type"]) == (502, "text/html; charset=utf-8")
    assert '<h1 style="font-size:1.6rem">ระบบหยุดให้บริการชั่วคราว</h1>' in said
    assert [one in (tmp_path / "log").read_text() for one in ("/tasks", "92PX")] == [True, False]
    assert leads_to == {(301, f"https://plans.example.go.th:{port}/tasks?all=1")}


def _leads_to(port: int) -> tuple[int, str | None]:
    """Return where somebody gets who asks by http:// at a port."""
    typed = HTTPConnection("127.0.0.1", port)
    typed.request("GET", "/tasks?all=1", headers={"Host": f"plans.example.go.th:{port}"})
    answer = typed.getresponse()
    typed.close()
    return answer.status, answer.headers["Location"]


def test_pgbouncer_listens_with_its_file() -> None:
    program("pgbouncer")
    with tempfile.TemporaryDirectory() as name:
        home, port = Path(name), free_port()
        text = pgbouncer_file(SETTINGS).replace("listen_port = 6432", f"listen_port = {port}")
        for place in ("/var/run/postgresql", "/var/log/postgresql", "/etc/pgbouncer"):
            text = text.replace(f" {place}", f" {home}")
        (home / "userlist.txt").write_text('"saanphaen" "secret"\n')
        with programs.pooling(home, text, port=port):  # ends at once where a value cannot be read
            told = (home / "pgbouncer.log").read_text()

    assert not re.search("ERROR|FATAL|WARNING", told), told
