"""Creates a virtual environment with pip, even where Python lacks `ensurepip`. It needs only the standard library.

The Makefile runs `python -I web/release/environment.py FOLDER`. An environment that exists is kept, and only gets pip.

Debian and Ubuntu move `ensurepip` into a package that only root can install. There, this script downloads the
distribution's wheel of pip as the current user, and lets it install the locked pip by its hash. Both downloads thus use
the mirrors, proxies and certificates that the machine is set up for.
"""

from __future__ import annotations

import importlib.util
import re
import shutil
import subprocess
import sys
import tempfile
import venv
from pathlib import Path
from typing import Final

LOCK: Final = Path(__file__).resolve().parents[2] / "constraints.txt"
NEWEST_TESTED: Final = (3, 14)
# The distribution's pip may not run on a Python that was added later, so the remedy names this Python's own package.
_VENV_PACKAGE: Final = f"python{sys.version_info.major}.{sys.version_info.minor}-venv"
_REMEDY: Final = f"Check the internet connection, or ask an administrator to run: apt-get install {_VENV_PACKAGE}"


def create(folder: Path) -> None:
    """Create the environment unless it exists, and give it pip.

    Raises:
        subprocess.CalledProcessError: A download or the installation failed.
    """
    python = folder / "bin" / "python"
    if not python.exists():
        venv.create(folder, symlinks=True)
    if _run(python, "-c", "import ensurepip", check=False) == 0:
        _run(python, "-m", "ensurepip", "--default-pip")
        return
    sys.stdout.write("This Python has no ensurepip, so pip is downloaded …\n")
    sys.stdout.flush()
    with tempfile.TemporaryDirectory() as name:
        downloads = Path(name)
        pin = downloads / "pip.txt"
        pin.write_text(locked_pip(), "utf-8")
        pip = _distribution_wheel(downloads) / "pip"
        _run(python, pip, "install", "--disable-pip-version-check", "--no-deps", "--require-hashes", "-r", pin)


def locked_pip() -> str:
    """Return pip's version and hashes from the lock file."""
    (pin,) = re.findall(r"^pip==\S+(?: \\\n +--hash=\S+)+", LOCK.read_text("utf-8"), re.MULTILINE)
    return str(pin)


def _distribution_wheel(folder: Path) -> Path:
    """Download and unpack the distribution's package of pip. The package lists are private, so it needs no root."""
    (folder / "lists" / "partial").mkdir(parents=True)
    apt = ("apt-get", "-qq", "-o", f"Dir::State::Lists={folder / 'lists'}", "-o", f"Dir::Cache={folder}")
    _run(*apt, "update", check=False)  # It fails if any source does, such as a DVD, although the needed list arrived.
    _run(*apt, "download", "python3-pip-whl", cwd=folder)
    _run("dpkg-deb", "--extract", next(folder.glob("python3-pip-whl*.deb")), folder / "package")
    return next(folder.glob("package/**/pip-*.whl"))


def _run(*command: str | Path, cwd: Path | None = None, check: bool = True) -> int:
    return subprocess.run(command, cwd=cwd, check=check, capture_output=True, text=True).returncode  # noqa: S603


def main(folder: Path) -> str | None:
    """Create the environment, and return what went wrong, if anything."""
    if sys.version_info[:2] > NEWEST_TESTED:
        sys.stderr.write(
            f"Saanphaen is tested with Python 3.11 to 3.14, and this is {sys.version.split()[0]}. Set-up continues. If "
            "it fails, run `make clean` and name another Python, as in `make run PYTHON=python3.13`.\n"
        )
    if importlib.util.find_spec("ensurepip") is None and shutil.which("apt-get") is None:
        return "Expected a Python with ensurepip, but this one has none. Install your system's package of it."
    try:
        create(folder.absolute())
    except subprocess.CalledProcessError as error:
        return f"{error.stderr}\nExpected to install pip in {folder}, but that failed. {_REMEDY}"
    return None


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
