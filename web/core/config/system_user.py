"""The account of the system under which the service works: root looks and writes with its rights."""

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
    """Return an account of this machine, None where there is none."""
    try:
        return pwd.getpwnam(name)
    except KeyError:
        return None


def own_account() -> str:
    """Name the account that this process works as."""
    return _name_of(os.geteuid())


def group_of(name: str) -> str:
    """Name the group of an account; one that is still to be made gets a group of its own name."""
    account = account_named(name)
    return name if account is None else _group_name(account.pw_gid)


def owner_of(path: Path) -> str:
    """Name the account to which a file belongs."""
    return _name_of(path.stat().st_uid)


def owner_of_first(paths: Sequence[Path | None]) -> pwd.struct_passwd | None:
    """Return to whom the first of these belongs that is there and not root's; None where all are."""
    for path in paths:
        if path is not None and path.exists() and path.stat().st_uid != 0:
            return account_named(owner_of(path))
    return None


@contextmanager
def acting_as(account: pwd.struct_passwd | None) -> Iterator[None]:
    """Work with the rights of another account, as only root can; as oneself with None, or where one is not root."""
    if account is None or os.geteuid() != 0 or account.pw_uid == 0:
        yield
        return
    groups, group, home = os.getgroups(), os.getegid(), os.environ.get("HOME")
    os.setgroups(os.getgrouplist(account.pw_name, account.pw_gid))
    os.setegid(account.pw_gid)
    os.seteuid(account.pw_uid)
    os.environ["HOME"] = account.pw_dir  # where the client of PostgreSQL looks for what it needs
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(group)
        os.setgroups(groups)
        os.environ.pop("HOME")
        if home is not None:
            os.environ["HOME"] = home


def become(account: pwd.struct_passwd | None) -> bool:
    """Work as another account from now on, as only root can; tells whether anything has changed by that."""
    if account is None or os.geteuid() != 0 or account.pw_uid == 0:
        return False
    os.initgroups(account.pw_name, account.pw_gid)
    os.setgid(account.pw_gid)
    os.setuid(account.pw_uid)
    os.environ |= {"HOME": account.pw_dir, "USER": account.pw_name, "LOGNAME": account.pw_name}
    if not may(Path.cwd(), os.X_OK):
        os.chdir("/")
    return True


def unreadable_program() -> Path | None:
    """Return a part of the program that the present account may not read; None where it may read all."""
    parts = (Path(sys.executable), Path(os.__file__), Path(__file__))
    return next((path for path in parts if not may(path, os.R_OK)), None)


def may(path: Path, mode: int) -> bool:
    """Tell whether the present account may use a file so."""
    return os.access(path, mode, effective_ids=os.access in os.supports_effective_ids)


def mending(path: Path, *, own: bool = False) -> str:
    """Return the command by which root lets the present account use a file or folder that is there.

    Empty, where it may already, or where there is nothing. What is to be its `own` it also writes to, or nobody else
    reads it: keys, data, backups. Everything else is lent by its group.
    """
    path = path.absolute()
    for folder in reversed(path.parents):
        if not may(folder, os.X_OK):
            return f"chgrp {_own_group()} {shlex.quote(str(folder))} && chmod g+x {shlex.quote(str(folder))}"
    if not path.exists():
        return ""
    is_folder, quoted = path.is_dir(), shlex.quote(str(path))
    if may(path, os.R_OK | (os.X_OK if is_folder else 0) | (os.W_OK if own and is_folder else 0)):
        return ""
    if own:
        flag, rights = ("-R ", "u+rwx") if is_folder else ("", "u+rw")
        return f"chown {flag}{own_account()}: {quoted} && chmod {rights} {quoted}"
    return f"chgrp {_own_group()} {quoted} && chmod {750 if is_folder else 640} {quoted}"


def _own_group() -> str:
    return _group_name(os.getegid())


def _group_name(number: int) -> str:
    try:
        return grp.getgrgid(number).gr_name
    except KeyError:
        return str(number)


def _name_of(number: int) -> str:
    try:
        return pwd.getpwuid(number).pw_name
    except KeyError:
        return str(number)
