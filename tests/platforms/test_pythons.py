"""A clone of the last commit sets itself up, passes the core tests and prints a book on the Pythons that CI lacks."""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from tests.support.environment.repository import ROOT

pytestmark = pytest.mark.timeout(3600)
PRINTING = ["tests/unit/plans/documents/test_rich_book.py", "tests/unit/plans/documents/test_forms.py"]


def interpreter(version, folder):
    """Return the installed Python of a version, or else install conda-forge's in a folder."""
    name = f"python{version}"
    installed = shutil.which(name)
    # A version manager may have a launcher of this name that refuses to start.
    if installed and subprocess.run([installed, "--version"], capture_output=True, check=False).returncode == 0:
        return installed
    if not shutil.which("micromamba"):
        pytest.fail(f"Expected {name} on the PATH, or micromamba to fetch it, but found neither. Install one of them.")
    run(["micromamba", "create", "--yes", "--prefix", folder, "--channel", "conda-forge", f"python={version}"], ROOT)
    return folder / "bin" / name


def run(command, folder):
    """Run a command as if no make or pytest had started it, and return the last line of its output."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("MAKE", "PYTEST"))}
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr[-3000:]
    return done.stdout.strip().rpartition("\n")[2]


@pytest.mark.parametrize("version", ["3.12", "3.14"])
def test_the_core_tests_pass_and_a_book_is_printed(version, disk_folder, capsys):
    python = interpreter(version, disk_folder / "python")
    clone = disk_folder / "saanphaen"
    run(["git", "clone", "--quiet", "--depth=1", ROOT.as_uri(), clone], ROOT)

    core = run(["make", "test", f"PYTHON={python}"], clone)
    printing = run([".venv/bin/python", "-m", "pytest", *PRINTING], clone)

    used = run([".venv/bin/python", "--version"], clone)
    with capsys.disabled():
        print(f"\n{used}: core {core.strip('= ')}; printing {printing.strip('= ')}")
    assert used.startswith(f"Python {version}.")
    assert re.search(r"\d{4} passed", core)
    assert re.search(r"\d+ passed", printing)


@pytest.fixture
def disk_folder():
    """A folder on the disk, because pytest's own are in memory."""
    with tempfile.TemporaryDirectory(prefix="saanphaen-python-", dir="/var/tmp") as name:
        Path(name).chmod(0o755)
        yield Path(name)
