"""Looks up the service's system account, and lets root read and write with that account's permissions."""

from __future__ import annotations

import grp
import os
import pwd
import shlex
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path


def account_named(name: str) -> pwd.struct_passwd | None:
    """Return the system account with this name, or None."""
    try:
        return pwd.getpwnam(name)
    except KeyError:
        return None


def effective_user_name() -> str:
    """Return the name of this process's effective user."""
    return _user_name(os.geteuid())


def group_of(name: str) -> str:
    """Return the name of an account's group. An account that does not exist yet will use its own name."""
    account = account_named(name)
    return name if account is None else _group_name(account.pw_gid)


def owner_of(path: Path) -> str:
    """Return the name of a file's owner."""
    return _user_name(path.stat().st_uid)


def owner_of_first(paths: Sequence[Path | None]) -> pwd.struct_passwd | None:
    """Return the owner of the first path that exists and does not belong to root, or None."""
    for path in paths:
        if path is not None and path.exists() and path.stat().st_uid != 0:
            return account_named(owner_of(path))
    return None


@contextmanager
def acting_as(account: pwd.struct_passwd | None) -> Iterator[None]:
    """Use another account's permissions inside the block. Do nothing for None, or if not running as root."""
    if account is None or os.geteuid() != 0 or account.pw_uid == 0:
        yield
        return
    groups = os.getgroups()
    group = os.getegid()
    home = os.environ.get("HOME")
    os.setgroups(os.getgrouplist(account.pw_name, account.pw_gid))
    os.setegid(account.pw_gid)
    os.seteuid(account.pw_uid)
    os.environ["HOME"] = account.pw_dir  # the PostgreSQL client looks for its files there
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(group)
        os.setgroups(groups)
        os.environ.pop("HOME")
        if home is not None:
            os.environ["HOME"] = home


def switch_to_account(account: pwd.struct_passwd | None) -> bool:
    """Switch permanently to another account, which only root can do. Return whether the account changed."""
    if account is None or os.geteuid() != 0 or account.pw_uid == 0:
        return False
    os.initgroups(account.pw_name, account.pw_gid)
    os.setgid(account.pw_gid)
    os.setuid(account.pw_uid)
    os.environ |= {"HOME": account.pw_dir, "USER": account.pw_name, "LOGNAME": account.pw_name}
    if not can_access(Path.cwd(), os.X_OK):
        os.chdir("/")
    return True


def unreadable_program() -> Path | None:
    """Return a program file that the current account cannot read, or None if it can read them all."""
    parts = (Path(sys.executable), Path(os.__file__), Path(__file__))
    return next((path for path in parts if not can_access(path, os.R_OK)), None)


def can_access(path: Path, mode: int) -> bool:
    """Return whether the current account has the permissions in `mode` for a path."""
    return os.access(path, mode, effective_ids=os.access in os.supports_effective_ids)


def permission_fix_command(path: Path, *, as_owner: bool = False) -> str:
    """Return the command with which root can give the current account access to a file or folder.

    The result is empty if the account already has access or the path does not exist. Use `as_owner` for paths that the
    account writes or that must be private, such as keys, data and backups. Otherwise, access is granted through the
    account's group.
    """
    path = path.absolute()
    for folder in reversed(path.parents):
        if not can_access(folder, os.X_OK):
            return f"chgrp {_own_group()} {shlex.quote(str(folder))} && chmod g+x {shlex.quote(str(folder))}"
    if not path.exists():
        return ""
    is_folder = path.is_dir()
    quoted = shlex.quote(str(path))
    required_mode = os.R_OK
    if is_folder:
        required_mode |= os.X_OK
        if as_owner:
            required_mode |= os.W_OK
    if can_access(path, required_mode):
        return ""
    if as_owner:
        flag, rights = ("-R ", "u+rwx") if is_folder else ("", "u+rw")
        return f"chown {flag}{effective_user_name()}: {quoted} && chmod {rights} {quoted}"
    return f"chgrp {_own_group()} {quoted} && chmod {750 if is_folder else 640} {quoted}"


def _own_group() -> str:
    return _group_name(os.getegid())


def _group_name(group_id: int) -> str:
    try:
        return grp.getgrgid(group_id).gr_name
    except KeyError:
        return str(group_id)


def _user_name(user_id: int) -> str:
    try:
        return pwd.getpwuid(user_id).pw_name
    except KeyError:
        return str(user_id)
