"""After each kind of failure, the manual's commands recover a new machine from the off-site copy and its password.

One installation on SQLite meets restic's failures. A second moves to PostgreSQL and meets pgBackRest's.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import zipfile
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass, field
from datetime import timedelta
from pathlib import Path

import pyotp
import pytest
from sqlalchemy import make_url

from saanphaen.engine import SYSTEM, SystemClock
from saanphaen.web.core.config.settings_file import read_file
from saanphaen.web.core.encryption import SecretCipher
from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.accounts.service import any_account
from saanphaen.workflows.core.calendar.local_time import BANGKOK
from saanphaen.workflows.core.files.integrity import is_intact
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.states import FileRole
from tests.platforms.manual import Machine, backup_server, blocks, new_machine
from tests.support.budget.action_plans import ActionOffice
from tests.upgrades.office import Office

PAGE = "backups.md"
DATA = "var/lib/saanphaen"
BACKUPS = "var/backups/saanphaen"
YEARS = (2571, 2572, 2573, 2574)
AUTHENTICATOR = pyotp.TOTP("JBSWY3DPEHPK3PXPJBSWY3DPEHPK3PXP")
RESTIC = "restic --repo /nas/saanphaen --password-file /etc/saanphaen/offsite.key"
PGBACKREST = "runuser -u postgres -- pgbackrest --stanza=saanphaen"
PSQL = "runuser -u postgres -- psql -At"
MOUNT_SHARES = (
    "for share in pgbackrest anchors; do mkdir -p /nas/$share /mnt/$share; mount --bind /nas/$share /mnt/$share; done"
)


def setting(machine, name):
    return read_file(machine.root / "etc/saanphaen/environment").settings[f"SAANPHAEN_{name}"].value


def open_office(machine):
    """Open a machine's database from outside, through its file or its socket."""
    url = make_url(setting(machine, "DATABASE_URL"))
    if url.host:
        url = url._replace(host=None).update_query_dict({"host": str(machine.root / "run/postgresql")})
    else:
        url = url.set(database=f"{machine.root}{url.database}")
    return Office.opened(url.render_as_string(hide_password=False), machine.root / DATA, SystemClock().now())


def plan_of(year):
    return f"FY{year}-ACT/TH-55"


def signatures(office):
    """Return the hashes of the files that each signed plan's audit entry names, by year."""
    return {
        year: {file["sha256"] for file in (*entry.details["files"], *entry.details["kept"])}
        for year in YEARS
        for instance in office.engine.instances(business_key=plan_of(year))
        for entry in office.engine.history(instance.id)
        if entry.kind == "edition_decided" and entry.details["outcome"] == "sign"
    }


def finding(machine, check):
    report = json.loads(machine.run("saanphaen doctor --json 2>/dev/null || true"))
    return next((f"{found['status']}: {found['message']}" for found in report["checks"] if found["check"] == check), "")


def contents(folder):
    return {path: (path.stat().st_size, path.stat().st_ctime_ns) for path in folder.rglob("*")}


@contextmanager
def full(nas, *, except_for=0):
    filler = nas / "filler"
    with filler.open("wb") as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(nas).free - except_for)
    try:
        yield
    finally:
        filler.unlink()


@dataclass
class Site:
    """The live server and its backup server, and what a recovery must bring back."""

    server: Machine
    nas: Path
    password: str = ""
    signed: dict = field(default_factory=dict)

    def sign_next_plan(self):
        """Attach a file to a plan and sign it, and anchor the audit log as the worker would."""
        year = YEARS[len(self.signed)]
        with open_office(self.server) as office:
            office.key = plan_of(year)
            with office.engine.reading() as read:
                office.document_id = get_document(read.session, office.key).id
            office.upload(f"evidence-{year}.pdf", FileRole.ATTACHMENT, to_edition=False)
            office.play_to("record_letter")
            self.signed = signatures(office)
        assert self.signed[year]
        self.server.run(f"chown -R saanphaen: /{DATA}", "saanphaen audit anchor", "saanphaen audit export /mnt/anchors")

    @property
    def morning_job(self):
        return self.server.cron_job("saanphaen-elsewhere")

    def snapshots(self, options=""):
        return {found["id"] for found in json.loads(self.server.run(f"{RESTIC} --no-lock snapshots --json {options}"))}

    @contextmanager
    def keeping_every_good_copy(self):
        """Check that a failed run neither changes the good copies nor tells `doctor` of a new one."""
        marker = self.server.root / BACKUPS / "copied-elsewhere"
        two_days_ago = int((SystemClock().now() - timedelta(days=2)).timestamp())
        os.utime(marker, (two_days_ago, two_days_ago))
        before = self.snapshots("--tag complete")
        yield
        assert self.snapshots("--tag complete") == before
        assert marker.stat().st_mtime == two_days_ago

    def assert_morning_job_fails(self, reason):
        result = self.server.attempt(self.morning_job)
        assert (result.returncode != 0, reason in result.stdout) == (True, True), result.stdout

    def recover(self, machine, *scripts):
        """Give a machine nothing but the password, and let it fetch the copy and run scripts."""
        return machine.run(*blocks(PAGE, "Fetch a copy"), *scripts, typed_password=self.password)

    def assert_recovered(self, machine):
        with open_office(machine) as office:
            assert signatures(office) == self.signed
            for year, signed_hashes in self.signed.items():
                (evidence,) = office.rows(PlanFile, PlanFile.name == f"evidence-{year}.pdf")
                assert evidence.sha256 in signed_hashes
                assert is_intact(office.store, evidence.sha256)
        with open_office(machine) as office, office.engine.reading() as read:
            account = any_account(read.session, login="admin")
            cipher = SecretCipher(setting(machine, "SECRET_KEY"))
            assert two_factor.find_proof(read.session, account.id, AUTHENTICATOR.at(read.now), cipher, read.now)
        for key in ("office-key.pem", "signed-anchors.txt"):
            assert (self.server.root / DATA / key).read_text().startswith((machine.root / DATA / key).read_text())
        assert not list((machine.root / "srv/copy").rglob("address-log"))
        report = machine.run("runuser -u saanphaen -- saanphaen audit verify --anchors /nas/anchors")
        assert "every chain holds" in report
        assert f"{len(self.signed)} anchors: every anchor holds" in report

    def assert_new_machine_recovers(self, *first):
        with new_machine(self.nas) as machine:
            self.recover(machine, *first, *blocks(PAGE, "Replace a lost machine"))
            self.assert_recovered(machine)


@contextmanager
def new_site():
    """Yield an installation on SQLite with a signed plan, an authenticator and its first off-site copy."""
    with backup_server() as nas, new_machine(nas) as server:
        site = Site(server, nas)
        (server.root / DATA).mkdir()
        url = f"sqlite:///{server.root / DATA}/saanphaen.db"
        with closing(ActionOffice(url, server.root / DATA, opened=False)) as office:
            for year in YEARS:
                office.open_action_plan(year)
                office.add_project()
        server.run(
            MOUNT_SHARES,
            f"useradd --system saanphaen; chown -R saanphaen: /{DATA} /mnt/anchors",
            "SAANPHAEN_AUDIT_EXPORT_DIR=/mnt/anchors saanphaen init --yes",
            f"mkdir /{DATA}/address-log; echo 203.0.113.7 >/{DATA}/address-log/today",
        )
        with open_office(server) as office, office.engine.unit_of_work(SYSTEM) as uow:
            account = any_account(uow.session, login="admin")
            purpose = two_factor.secret_encryption_purpose(account.id)
            secret = SecretCipher(setting(server, "SECRET_KEY")).seal(AUTHENTICATOR.secret, purpose=purpose)
            two_factor.enable(uow.session, account.id, secret, step=0, now=uow.now)
        site.sign_next_plan()
        server.run("saanphaen backup", *blocks(PAGE, "Off-site copies"))
        site.password = (server.root / "etc/saanphaen/offsite.key").read_text().strip()
        yield site


@pytest.fixture(scope="module")
def site():
    with new_site() as site:
        yield site


def test_copies_are_pruned_and_encrypted_and_can_be_tested_on_the_server(site):
    site.server.run(
        f'for day in $(seq -w 14); do {RESTIC} backup --tag complete --time "2020-01-$day 04:30:00" /etc/hosts; done',
        site.morning_job,
    )

    assert len(site.snapshots()) == 14
    assert "2020-01-01" not in site.server.run(f"{RESTIC} snapshots")
    secret_key = setting(site.server, "SECRET_KEY").encode()
    assert not any(secret_key in path.read_bytes() for path in site.nas.rglob("*") if path.is_file())
    assert finding(site.server, "backups").startswith("good")
    before = contents(site.nas)

    assert "every chain holds" in site.recover(site.server, *blocks(PAGE, "Test a backup"))

    assert contents(site.nas) == before


def test_a_source_that_is_down_replaces_no_copy(site):
    server = site.server
    backup = max((server.root / BACKUPS).glob("*.backup"))
    original = backup.read_bytes()
    with site.keeping_every_good_copy(), ExitStack() as repairs:
        for folder, reason in ((DATA, "Expected"), (BACKUPS, "Expected a good backup")):
            server.run(f"mount -t tmpfs -o uid=saanphaen tmpfs /{folder}")  # Its disk is not mounted.
            site.assert_morning_job_fails(reason)
            assert finding(server, "backups").startswith(("warning", "failing"))
            server.run(f"umount /{folder}")

        repairs.callback(backup.write_bytes, original)
        with zipfile.ZipFile(backup) as archive:
            members = {name: archive.read(name) for name in archive.namelist()}
        manifest = json.loads(members["manifest.json"])
        manifest["made_at"] = (SystemClock().now() - timedelta(days=14)).isoformat()
        with zipfile.ZipFile(backup, "w") as archive:
            for name, content in (members | {"manifest.json": json.dumps(manifest)}).items():
                archive.writestr(name, content)
        half_written = backup.with_name("saanphaen-2999-01-01-021500.backup")
        half_written.write_bytes(original[: len(original) // 2])
        repairs.callback(half_written.unlink)
        site.assert_morning_job_fails("Expected a good backup")
        assert "336 hours old" in finding(server, "backups")

    site.assert_new_machine_recovers()


def test_a_full_destination_replaces_no_copy(site):
    (site.server.root / "etc/new-data").write_bytes(os.urandom(1_000_000))
    with site.keeping_every_good_copy(), full(site.nas, except_for=100_000):
        site.assert_morning_job_fails("no space left")
        assert "last copied elsewhere 48 hours ago" in finding(site.server, "backups")

    with full(site.nas):
        site.assert_new_machine_recovers()


def test_a_killed_or_incomplete_run_replaces_no_copy_and_the_next_one_tidies_up(site):
    server = site.server
    with site.keeping_every_good_copy():
        # Without these capabilities, root cannot read the keys. Restic saves the rest and exits with status 3.
        unprivileged = 'restic() { setpriv --bounding-set -dac_override,-dac_read_search /usr/bin/restic "$@"; }'
        assert server.attempt(unprivileged, ". /usr/local/bin/saanphaen-offsite").returncode == 3
        assert site.snapshots() > site.snapshots("--tag complete")
        server.run(
            f"setsid {site.morning_job} &",
            "until ls /nas/saanphaen/locks | grep -x '[0-9a-f]*'; do kill -0 $!; sleep 0.02; done; kill -KILL -- -$!",
        )
        assert list(site.nas.glob("saanphaen/locks/*"))
        assert "last copied elsewhere 48 hours ago" in finding(server, "backups")

    site.assert_new_machine_recovers()

    server.run(site.morning_job)
    assert site.snapshots() == site.snapshots("--tag complete")
    assert not list(site.nas.glob("saanphaen/locks/*"))
    assert finding(server, "backups").startswith("good")


def test_another_machine_cannot_write_to_the_repository_and_starts_its_own(site):
    repository, script = blocks(PAGE, "Off-site copies")
    before = contents(site.nas / "saanphaen")
    with new_machine(site.nas) as machine:
        site.recover(machine, *blocks(PAGE, "Replace a lost machine"))

        assert "already" in machine.attempt(repository).stdout
        assert machine.attempt(script).returncode != 0
        assert machine.attempt(machine.cron_job("saanphaen-elsewhere")).returncode != 0
        assert "no off-site copy is recorded" in finding(machine, "backups")

        machine.run(repository.replace("go.th:saanphaen", "go.th:saanphaen-2"), script)
        assert finding(machine, "backups").startswith("good")
    assert contents(site.nas / "saanphaen") == before


@pytest.mark.timeout(900)
def test_postgresql_is_recovered_from_a_backup_to_a_moment_and_after_failures_and_a_practice():
    with new_site() as site:
        move_to_postgresql_and_start_archiving(site)
        site.assert_new_machine_recovers(*blocks(PAGE, "If PostgreSQL was on the lost machine"))
        return_to_the_moment_between_two_signatures(site)
        let_backups_fail(site)
        practise(site)
        lose_the_machine_after_more_work(site)


def move_to_postgresql_and_start_archiving(site):
    moved = site.server.run(
        "apt-get install --yes postgresql",
        "cd /etc/postgresql/15/main; echo 'max_connections = 150' >>postgresql.conf",
        "sed -i '1i local saanphaen saanphaen scram-sha-256' pg_hba.conf; cd /",  # for `open_office`
        "pg_ctlcluster 15/main restart",
        *blocks("deployment.md", "Move from SQLite to PostgreSQL"),
        f"rm /{DATA}/saanphaen.db*",
        "echo SAANPHAEN_BACKUP_FILE_STORE=1 >>/etc/saanphaen/environment",
        *blocks(PAGE, "Point-in-time recovery"),
    )
    assert "Moved from SQLite to PostgreSQL" in moved


def let_five_minutes_pass(site):
    site.server.run(site.server.cron_job("saanphaen-recovery", "--files-only"), f"{PGBACKREST} check")


def recover_database(moment):
    return re.sub(r"^moment=.*", f"moment='{moment}'", blocks(PAGE, "Recover to a moment")[0])


def return_to_the_moment_between_two_signatures(site):
    server = site.server
    too_early = server.run("sleep 1; date '+%F %T%:::z'; sleep 1").strip()
    before = site.signed
    site.sign_next_plan()
    moment, at_the_moment = SystemClock().now().astimezone(BANGKOK).isoformat(" "), site.signed
    site.sign_next_plan()
    let_five_minutes_pass(site)
    shutil.rmtree(server.root / DATA / "files")

    server.run(recover_database(too_early))
    with open_office(server) as office:
        assert signatures(office) == before
    output = server.run(recover_database(moment), blocks(PAGE, "Recover to a moment")[1])

    assert "Everybody is signed out" in output
    site.signed = at_the_moment
    site.assert_recovered(server)
    assert len(list(server.root.glob("var/backups/anchors-lost-*/*"))) == 1


def let_backups_fail(site):
    """Stop the database, fill the destination and kill a backup."""
    server = site.server
    weekly_job = server.cron_job("saanphaen-recovery", "pgbackrest")
    marker = server.root / BACKUPS / "database-copied"
    os.utime(marker, (0, 0))
    server.run(weekly_job)
    assert finding(server, "full_backup") == ""
    os.utime(marker, (0, 0))
    server.run("pg_ctlcluster 15/main stop")
    assert server.attempt(weekly_job).returncode != 0
    with site.keeping_every_good_copy():
        site.assert_morning_job_fails("")
    server.run("pg_ctlcluster 15/main start")
    with full(site.nas):
        assert "ERROR" in server.attempt(weekly_job.replace("--type=full", "--type=full --archive-timeout=3")).stdout
        server.run(
            f"{PSQL} -c 'CREATE TABLE change ()' -c 'SELECT pg_switch_wal()'",
            f"until {PSQL} -c 'SELECT failed_count > 0 FROM pg_stat_archiver' | grep t; do sleep 0.2; done",
        )
        os.utime(server.root / BACKUPS / "file-store/updated", (0, 0))
        assert finding(server, "wal_archive").startswith("warning")
        assert finding(server, "file_store").startswith("warning")
        assert finding(server, "full_backup").startswith("warning")
    server.run(
        "copies() { ls -d /mnt/pgbackrest/backup/saanphaen/*F/pg_data/base; }; before=$(copies)",
        f"setsid {weekly_job} &",
        'while [ "$(copies)" = "$before" ]; do kill -0 $!; sleep 0.02; done; kill -KILL -- -$!',
    )
    let_five_minutes_pass(site)
    assert (finding(server, "wal_archive"), finding(server, "file_store")) == ("", "")
    assert {path.read_bytes()[:8] for path in site.nas.glob("pgbackrest/archive/**/*.gz")} == {b"Salted__"}  # encrypted


def practise(site):
    (practice,) = blocks(PAGE, "Practise a recovery")
    assert "File exists" in site.server.attempt(practice).stdout
    with new_machine(site.nas) as spare:
        before = contents(site.nas)
        output = site.recover(spare, practice, f"{PSQL} -c 'CREATE TABLE practice ()'", "pg_ctlcluster 15/main stop")
        assert contents(site.nas) == before
    assert "every chain holds" in output
    assert " 0 missing" in output


def lose_the_machine_after_more_work(site):
    site.sign_next_plan()
    let_five_minutes_pass(site)
    site.server.run("pg_ctlcluster 15/main stop --mode immediate")
    with new_machine(site.nas) as machine:
        (replacement,) = blocks(PAGE, "Replace a lost machine")
        site.recover(
            machine,
            MOUNT_SHARES,
            *blocks(PAGE, "Recover on a new machine"),
            recover_database(""),
            blocks(PAGE, "Recover to a moment")[1],
            replacement[replacement.index("saanphaen init") :],
        )
        site.assert_recovered(machine)
        assert machine.run(f"{PSQL} -c 'SHOW max_connections'") == "150\n"
