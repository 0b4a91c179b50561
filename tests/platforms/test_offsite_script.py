"""The manual's daily script copies installations that differ from the drill's. Restic is real, and `saanphaen` a stub."""

import os
import re
import subprocess

import pytest

from tests.platforms.manual import blocks

BACKUP = "saanphaen-2027-01-04-021500.backup"


@pytest.fixture
def run(tmp_path):
    """Return a shell for a machine in `tmp_path`, whose backup folder is a link to another disk."""
    script = blocks("backups.md", "Off-site copies")[1].split("END")[1].removeprefix("'\n")
    (tmp_path / "offsite").write_text(re.sub(r"(?<=[\s=>(])/(?=etc|var|run|usr)", f"{tmp_path}/", script))
    environment = os.environ | {
        "RESTIC_REPOSITORY": str(tmp_path / "nas"),
        "RESTIC_PASSWORD_FILE": str(tmp_path / "etc/saanphaen/offsite.key"),
        "RESTIC_CACHE_DIR": str(tmp_path / "cache"),
    }

    def run(commands):
        options = {"cwd": tmp_path, "env": environment, "capture_output": True, "text": True}
        return subprocess.run(["sh", "-ec", commands], check=False, **options)

    prepared = run(f"""
        mkdir -p etc/saanphaen var/lib/saanphaen run usr/local/bin disk/file-store
        ln -s disk backups
        touch disk/{BACKUP} disk/saanphaen-older.backup disk/file-store/upload
        echo 'echo {tmp_path}/backups/{BACKUP}' >usr/local/bin/saanphaen
        chmod +x usr/local/bin/saanphaen
        echo password >$RESTIC_PASSWORD_FILE
        echo $RESTIC_REPOSITORY >var/lib/saanphaen-offsite
        restic init
    """)
    assert prepared.returncode == 0, prepared.stderr
    return run


def test_a_linked_backup_folder_is_copied_before_the_first_anchor(run, tmp_path):
    copied = run(
        "touch var/lib/saanphaen/installation-id var/lib/saanphaen/office-key.pem\n"
        "sh -e offsite\n"
        "restic restore latest --tag complete --target copy"
    )

    assert copied.returncode == 0, copied.stderr
    files = {path.name for path in (tmp_path / "copy").rglob("*") if path.is_file()}
    assert files == {BACKUP, "upload", "office-key.pem", "offsite.key"}
    assert (tmp_path / "backups/copied-elsewhere").exists()


def test_nothing_is_copied_if_the_data_folder_has_moved(run, tmp_path):
    refused = run("sh -e offsite")

    assert (refused.returncode != 0, "installation-id" in refused.stderr) == (True, True)
    assert not list(tmp_path.glob("nas/snapshots/*"))
    assert not (tmp_path / "backups/copied-elsewhere").exists()
