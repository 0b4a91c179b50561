"""Creates an installation's folders, settings file and keys.

Each is created only once and atomically, and only the service account may use it.
"""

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

from saanphaen.engine import SigningKey
from saanphaen.web.cli.init.errors import InstallationRefused
from saanphaen.web.core.config.settings_file import MACHINE
from saanphaen.web.core.config.system_user import account_named, acting_as, can_access, effective_user_name, owner_of

_DEFAULT_ACCOUNT: Final = "saanphaen"
_PRIVATE_FOLDER_MODE: Final = 0o700
_PRIVATE_FILE_MODE: Final = 0o600
# Matches an entry of an installation's own folders, such as `files`, `saanphaen.db-wal` or `office-key.pem`.
_INSTALLATION_ENTRY: Final = re.compile(
    r"files|files\.lock|saanphaen.*\.(?:db|backup)(?:-.*|\..*)?|office-key\.pem|lost\+found"
    r"|file-store|copied-elsewhere|address-log|signed-anchors\.txt|installation-id|moved-backup"
    r"|uploads-copied|database-copied"
)


def default_account(settings: Path) -> str:
    """Return the service account to use when root owns all files.

    Only the machine's default installation gets a dedicated account. Others run as root.
    """
    # `MACHINE` is the path of the default installation's settings file.
    return _DEFAULT_ACCOUNT if settings == MACHINE else getpwuid(0).pw_name


def service_account(name: str, home: Path) -> struct_passwd:
    """Return the service account, creating it if it does not exist.

    Raises:
        InstallationRefused: The account does not exist and cannot be created.
    """
    existing = account_named(name)
    if existing is not None:
        return existing
    program = next((path for path in ("/usr/sbin/useradd", "/sbin/useradd") if os.access(path, os.X_OK)), None)
    if program is None:
        raise InstallationRefused(f"Expected the account {name}, but there is none; name another by --account.")
    command = [program, "--system", "--user-group", "--home-dir", str(home), "--shell", "/usr/sbin/nologin", name]
    result = subprocess.run(command, capture_output=True, text=True, check=False)  # noqa: S603 - a program of the system
    created = account_named(name)
    if created is None:
        raise InstallationRefused(f"Expected to make the account {name}, but: {' '.join(result.stderr.split())}")
    return created


def make_folder(path: Path, account: struct_passwd) -> None:
    """Create a folder that only the service may enter. An existing folder is kept if the service can write to it.

    Raises:
        InstallationRefused: The service may not write to the existing folder.
        OSError: The folder cannot be created.
    """
    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.mkdir(_PRIVATE_FOLDER_MODE)
        _set_owner(path, account)
    ensure_usable(path, account)


def ensure_usable(path: Path, account: struct_passwd) -> None:
    """Check that the service can use a folder, if the folder exists.

    Raises:
        InstallationRefused: The service may not write to it.
    """
    with acting_as(account):
        if not may_exist(path) or (path.is_dir() and can_access(path, os.R_OK | os.W_OK | os.X_OK)):
            return
    raise InstallationRefused(
        f"Expected a folder that {account.pw_name} may write to, but {path} is not such a folder: it belongs to "
        f"{owner_of(path)} (chown {account.pw_name}: {path})."
    )


def transfer_ownership(path: Path, account: struct_passwd) -> bool:
    """Make the service the owner of a file or folder copied from another machine. Return whether that was done.

    This applies only to paths owned by root or by an unknown user ID, and only to folders that contain nothing but an
    installation's files.
    """
    if os.geteuid() != 0 or account.pw_uid == 0 or not path.exists():
        return False
    is_unclaimed = path.stat().st_uid == 0 or owner_of(path).isdigit()
    if not is_unclaimed or (
        path.is_dir() and not all(_INSTALLATION_ENTRY.match(entry.name) for entry in path.iterdir())
    ):
        return False
    for entry in (path, *path.rglob("*")):
        os.chown(entry, account.pw_uid, account.pw_gid, follow_symlinks=False)
    path.chmod(_PRIVATE_FOLDER_MODE if path.is_dir() else _PRIVATE_FILE_MODE)
    return True


def may_exist(path: Path) -> bool:
    """Return whether a path exists. A path that this account may not inspect is assumed to exist."""
    try:
        path.stat()
    except (FileNotFoundError, NotADirectoryError):
        return False
    except PermissionError:
        return True
    return True


def ensure_creatable(path: Path) -> None:
    """Check that a new file could be created at this path.

    Raises:
        InstallationRefused: The nearest existing parent folder is not writable.
    """
    folder = next(parent for parent in path.absolute().parents if parent.exists())
    if not folder.is_dir() or not can_access(folder, os.W_OK | os.X_OK):
        remedy = ": run the command as root, or name a file of your own by `saanphaen --settings FILE init`"
        raise InstallationRefused(
            f"Expected to write {path}, but {effective_user_name()}"
            f" may not write to {folder}{remedy if os.geteuid() else ''}."
        )


def write_settings(path: Path, text: str, account: struct_passwd) -> None:
    """Write the settings file, without ever overwriting an existing one.

    Raises:
        FileExistsError: The file exists.
        OSError: Writing failed, for example on a full disk. No partial file remains.
    """

    def write(temporary_path: Path) -> None:
        with os.fdopen(
            os.open(temporary_path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, _PRIVATE_FILE_MODE), "w", encoding="utf-8"
        ) as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())

    path.parent.mkdir(parents=True, exist_ok=True)
    _create_atomically(path, write, account)


def make_audit_key(path: Path, account: struct_passwd) -> bool:
    """Create the key pair that signs checkpoints of the audit log. Return False if the key already exists.

    Raises:
        InstallationRefused: The key exists, but the service may not read it.
        OSError: Writing failed, for example on a full disk. No partial file remains.
    """
    if path.exists():
        with acting_as(account):
            if can_access(path, os.R_OK):
                return False
        raise InstallationRefused(
            f"Expected a key that {account.pw_name} may read, but {path} belongs to {owner_of(path)}"
            f" (chown {account.pw_name}: {path})."
        )
    created_keys: list[SigningKey] = []
    with suppress(FileExistsError):
        _create_atomically(path, lambda temporary_path: created_keys.append(SigningKey.create(temporary_path)), account)
    for key in created_keys:
        public = path.with_name(f"{path.name}.pub")
        public.write_bytes(key.public.pem)
        _set_owner(public, account)
    return bool(created_keys)


def _create_atomically(path: Path, write: Callable[[Path], object], account: struct_passwd) -> None:
    """Create a file so that it appears complete and with the right owner, or not at all."""
    temporary_path = path.with_name(f".{path.name}-{secrets.token_hex(4)}")
    try:
        write(temporary_path)
        _set_owner(temporary_path, account)
        os.link(temporary_path, path)  # unlike a rename, a link never replaces an existing file
    finally:
        temporary_path.unlink(missing_ok=True)


def _set_owner(path: Path, account: struct_passwd) -> None:
    if os.geteuid() == 0:
        os.chown(path, account.pw_uid, account.pw_gid)
