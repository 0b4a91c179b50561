"""Install Chromium and PostgreSQL for the tests where this may be done; say loudly what is missing where not.

Further packages are named as arguments (`nginx pgbouncer` for `make scale`). With CI set nothing may be missing: the
exit status is then 1.
"""

from __future__ import annotations

import os
import platform
import shutil
import subprocess
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

# Chromium without its own windows and menus: the same engine for pages, which cost a third less of the processor.
HEADLESS_SHELL = "chromium-headless-shell"
_ON_MACOS = "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome"
CHROMIUM_NAMES = (HEADLESS_SHELL, "chromium", "chromium-browser", "google-chrome", _ON_MACOS)


def find_chromium() -> str | None:
    """Return the path of the Chromium that `CHROMIUM` names, or of any on this machine, or None."""
    names = [named] if (named := os.environ.get("CHROMIUM")) else CHROMIUM_NAMES
    return next((path for name in names if (path := shutil.which(name))), None)


def find_postgres() -> Path | None:
    """Return the folder with `initdb` and `postgres`, None where there is none."""
    on_path = shutil.which("initdb")
    if on_path:
        return Path(on_path).resolve().parent
    versions = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"), key=lambda p: int(p.parts[-3]))
    return versions[-1].parent if versions else None


_PROGRAM_OF = {  # where a package has another name
    "iproute2": "ip",
    "poppler-utils": "pdfsig",
    "systemd": "systemd-analyze",
    "webkit2gtk-driver": "WebKitWebDriver",
    "xvfb": "xvfb-run",
}
_PACKAGE_OF = {"pdftotext": "poppler-utils", "pg_dump": "postgresql-client"}  # further programs of these packages


def find_program(name: str) -> str | None:
    """Return the path of a program on this machine, None where there is none."""
    return shutil.which(name) or shutil.which(name, path="/usr/sbin:/usr/local/sbin")


def install_advice(*names: str) -> str:
    """Return the command that installs these programs or packages."""
    package_of = {program: package for package, program in _PROGRAM_OF.items()} | _PACKAGE_OF
    return f"On Debian, run: sudo apt-get install {' '.join(package_of.get(name, name) for name in names)}"


def _is_debian() -> bool:
    """Return whether this is Debian. Other distributions do not package the headless shell."""
    try:
        return platform.freedesktop_os_release()["ID"] == "debian"
    except OSError:
        return False


def main() -> int:
    """Install what is missing; return the exit status."""
    finders: dict[str, Callable[[], object]] = {"chromium": find_chromium, "postgresql": find_postgres}
    finders |= {name: partial(find_program, _PROGRAM_OF.get(name, name)) for name in sys.argv[1:]}
    missing = [package for package, find in finders.items() if find() is None]
    quicker = [HEADLESS_SHELL] if _is_debian() and not shutil.which(HEADLESS_SHELL) else []
    if (missing or quicker) and os.geteuid() == 0 and shutil.which("apt-get"):
        print(f"Installing for the tests: {', '.join([*missing, *quicker])}", flush=True)
        environment = {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}
        quiet = {"env": environment, "stdout": subprocess.DEVNULL}
        subprocess.run(["apt-get", "update"], check=False, **quiet)
        # Ubuntu's package of Chromium only starts a snap, which most containers cannot run.
        usable = [package for package in missing if package != "chromium" or _is_debian()]
        for packages in filter(None, (usable, quicker)):  # apart: one that cannot be had keeps no other one away
            subprocess.run(["apt-get", "install", "-y", "--no-install-recommends", *packages], check=False, **quiet)
        missing = [package for package, find in finders.items() if find() is None]
    if missing:
        print(f"*** NOT INSTALLED, the tests that need them are SKIPPED: {', '.join(missing)} ***", file=sys.stderr)
        print(install_advice(*missing), file=sys.stderr)
        return 1 if os.environ.get("CI") else 0
    return 0


if __name__ == "__main__":
    sys.exit(main())
