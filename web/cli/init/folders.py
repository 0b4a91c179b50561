"""Folders, settings file and keys of an installation: made once, whole or not at all, for the service alone."""

from __future__ import annotations

import os
import re
import secrets
import subprocess
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from pwd import getpwuid, struct_passwd
from typing import Final

from engine import SigningKey
from web.cli.init.errors import InstallationRefused
from web.core.config.settings_file import MACHINE
from web.core.config.system_user import account_named, acting_as, may, own_account, owner_of

_USUAL_ACCOUNT: Final = "saanphaen"
_FOR_ITSELF: Final = 0o700
_SECRET: Final = 0o600
# The entries of an installation's own folders.
_OURS: Final = re.compile(r"files|files\.lock|saanphaen.*\.(?:db|backup)(?:-.*|\..*)?|office-key\.pem|lost\+found")


def usual_account(settings: Path) -> str:
    """Name the account of services whose files all are root's: only the machine's installation gets one of its own."""
    return _USUAL_ACCOUNT if settings == MACHINE else getpwuid(0).pw_name


def service_account(name: str, home: Path) -> struct_passwd:
    """Return the account of the service; root makes it, where there is none yet.

    Raises:
        InstallationRefused: There is none, and it cannot be made.
    """
    found = account_named(name)
    if found is not None:
        return found
    program = next((path for path in ("/usr/sbin/useradd", "/sbin/useradd") if os.access(path, os.X_OK)), None)
    if program is None:
        raise InstallationRefused(f"Expected the account {name}, but there is none; name another by --account.")
    command = [program, "--system", "--user-group", "--home-dir", str(home), "--shell", "/usr/sbin/nologin", name]
    done = subprocess.run(command, capture_output=True, text=True, check=False)  # noqa: S603 - a program of the system
    made = account_named(name)
    if made is None:
        raise InstallationRefused(f"Expected to make the account {name}, but: {' '.join(done.stderr.split())}")
    return made


def make_folder(path: Path, account: struct_passwd) -> None:
    """Make a folder that only the service may enter; one that is there stays, if the service may write to it.

    Raises:
        InstallationRefused: It may not.
        OSError: The folder cannot be made.
    """
    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.mkdir(_FOR_ITSELF)
        _give(path, account)
    ensure_usable(path, account)


def ensure_usable(path: Path, account: struct_passwd) -> None:
    """Refuse a folder that is there, but not for the service.

    Raises:
        InstallationRefused: The service may not write to it.
    """
    with acting_as(account):
        if not is_there(path) or (path.is_dir() and may(path, os.R_OK | os.W_OK | os.X_OK)):
            return
    raise InstallationRefused(
        f"Expected a folder that {account.pw_name} may write to, but {path} is none: it belongs to {owner_of(path)}"
        f" (chown {account.pw_name}: {path})."
    )


def take_over(path: Path, account: struct_passwd) -> bool:
    """Give a file or folder that came back from another machine to the service; tells whether it was not the service's.

    Only what is root's or nobody's is given, and of folders only those in which nothing but an installation stands.
    """
    if os.geteuid() != 0 or account.pw_uid == 0 or not path.exists():
        return False
    is_free = path.stat().st_uid == 0 or owner_of(path).isdigit()
    if not is_free or (path.is_dir() and not all(_OURS.match(one.name) for one in path.iterdir())):
        return False
    for one in (path, *path.rglob("*")):
        os.chown(one, account.pw_uid, account.pw_gid, follow_symlinks=False)
    path.chmod(_FOR_ITSELF if path.is_dir() else _SECRET)
    return True


def is_there(path: Path) -> bool:
    """Tell whether a file is there, also where one may not look."""
    try:
        path.stat()
    except (FileNotFoundError, NotADirectoryError):
        return False
    except PermissionError:
        return True
    return True


def ensure_place(path: Path) -> None:
    """Refuse a new file that could not be written, before anything else is done.

    Raises:
        InstallationRefused: It could not.
    """
    folder = next(place for place in path.absolute().parents if place.exists())
    if not folder.is_dir() or not may(folder, os.W_OK | os.X_OK):
        remedy = ": run the command as root, or name a file of your own by `saanphaen --settings FILE init`"
        raise InstallationRefused(
            f"Expected to write {path}, but {own_account()} may not write to {folder}{remedy if os.geteuid() else ''}."
        )


def write_settings(path: Path, text: str, account: struct_passwd) -> None:
    """Write the settings file; one that is there already is never overwritten.

    Raises:
        FileExistsError: There is one.
        OSError: The disk is full, or the like; nothing is left then.
    """

    def write(new: Path) -> None:
        with os.fdopen(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, _SECRET), "w", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())

    path.parent.mkdir(parents=True, exist_ok=True)
    _put(path, write, account)


def make_audit_key(path: Path, account: struct_passwd) -> bool:
    """Make the key that signs anchors, with its public half beside it; False where there is one.

    Raises:
        InstallationRefused: There is one that the service may not read.
        OSError: The disk is full, or the like; nothing is left then.
    """
    if path.exists():
        with acting_as(account):
            if may(path, os.R_OK):
                return False
        raise InstallationRefused(
            f"Expected a key that {account.pw_name} may read, but {path} belongs to {owner_of(path)}"
            f" (chown {account.pw_name}: {path})."
        )
    made: list[SigningKey] = []
    with suppress(FileExistsError):
        _put(path, lambda new: made.append(SigningKey.create(new)), account)
    for key in made:
        public = path.with_name(f"{path.name}.pub")
        public.write_bytes(key.public.pem)
        _give(public, account)
    return bool(made)


def _put(path: Path, write: Callable[[Path], object], account: struct_passwd) -> None:
    """Let a file appear whole, and with its rights, or not at all."""
    new = path.with_name(f".{path.name}-{secrets.token_hex(4)}")
    try:
        write(new)
        _give(new, account)
        os.link(new, path)  # unlike a new name it never takes the place of another file
    finally:
        new.unlink(missing_ok=True)


def _give(path: Path, account: struct_passwd) -> None:
    if os.geteuid() == 0:
        os.chown(path, account.pw_uid, account.pw_gid)
