"""The temporary folder of a killed process is removed, and those of running processes stay."""

import subprocess
import sys

from saanphaen.workflows.core.files.scratch import remove_abandoned_folders, scratch_folder

_WRITE_AND_WAIT = """
import pathlib, sys
from saanphaen.workflows.core.files.scratch import scratch_folder
with scratch_folder(pathlib.Path(sys.argv[1])) as folder:
    (folder / "theirs").write_text("a draft")
    print(flush=True)
    sys.stdin.read()
"""


def test_only_the_folder_of_a_killed_process_is_removed(tmp_path):
    def drafts():
        return sorted(path.name for path in tmp_path.glob("*/content/*"))

    command = [sys.executable, "-c", _WRITE_AND_WAIT, tmp_path]
    with (
        scratch_folder(tmp_path) as own,
        subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other,
    ):
        (own / "own").write_text("a draft")
        other.stdout.readline()
        remove_abandoned_folders(tmp_path)
        assert drafts() == ["own", "theirs"]

        other.kill()
        other.wait()
        with scratch_folder(tmp_path):
            assert drafts() == ["own"]

    assert list(tmp_path.iterdir()) == []


def test_a_link_with_the_name_of_a_scratch_folder_is_not_followed(tmp_path):
    (tmp_path / "kept" / "content").mkdir(parents=True)
    (tmp_path / "kept" / "lock").touch()
    (tmp_path / ".saanphaen-scratch-link").symlink_to(tmp_path / "kept")

    remove_abandoned_folders(tmp_path)

    assert (tmp_path / "kept" / "content").is_dir()
