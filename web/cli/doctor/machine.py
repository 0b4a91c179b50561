"""Checks the local machine: keys, settings file, data folder, backups, disk space and built front end."""

from __future__ import annotations

import datetime as dt
import errno
import os
import shutil
import stat
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.engine import InvalidArgument, SigningKey, SystemClock
from saanphaen.web.administration.backups.data_folder import DataFolder
from saanphaen.web.administration.backups.nightly_folder import NIGHT_MISSED, StoredBackup, list_backups
from saanphaen.web.cli.doctor.findings import DoctorFinding, Status, failing, good, warning
from saanphaen.web.cli.doctor.permissions import check_access
from saanphaen.web.core.config.databases import sqlite_file
from saanphaen.web.core.config.service_files import runs_only_workers
from saanphaen.web.core.config.setting_parsers import MIN_SECRET_LENGTH
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import SettingsFile
from saanphaen.web.core.config.system_user import can_access, effective_user_name, permission_fix_command
from saanphaen.web.core.http.assets import AssetsMissing, manifest
from saanphaen.web.notifications.delivery.web_push import PushNotInstalled, PushNotReady, signer
from saanphaen.workflows.core.files.layout import INCOMING_PREFIX, uploads_root

_MEGABYTE: Final = 1_000_000
_LOW_DISK_SHARE: Final = 0.10
_LOW_DISK_BYTES: Final = 2_000 * _MEGABYTE
_FULL_DISK_BYTES: Final = 200 * _MEGABYTE
OFFSITE_MARKER: Final = "copied-elsewhere"  # a file in the backup folder that each good off-site copy touches
_WEEK_MISSED: Final = dt.timedelta(days=7)


def secret_key(settings: Settings) -> DoctorFinding:
    """Check that the secret key is set, because `serve` does not start without it."""
    if len(settings.secret_key) < MIN_SECRET_LENGTH:
        return failing(
            "secret_key", _l("There is no secret key: the web server cannot start. `saanphaen secret` makes one.")
        )
    return good("secret_key", _l("The secret key is set."))


def pages(settings: Settings) -> DoctorFinding:
    """Check that the front end has been built."""
    del settings
    try:
        manifest()
    except AssetsMissing as error:
        return failing("pages", str(error))
    return good("pages", _l("Scripts and styles are built."))


def data_dir(settings: Settings) -> DoctorFinding:
    """Check that uploads can be stored, with a test file or, if the folder does not exist yet, by permissions."""
    folder = uploads_root(settings.data_dir)
    placeholders = {"folder": str(folder)}
    try:
        if folder.exists():
            with tempfile.NamedTemporaryFile(dir=folder, prefix=INCOMING_PREFIX) as file:
                file.write(b"x")
                file.flush()
        elif not can_access(_nearest_existing(folder), os.W_OK | os.X_OK):
            raise PermissionError(errno.EACCES, os.strerror(errno.EACCES))
    except OSError as error:
        placeholders |= {"account": effective_user_name(), "why": str(error.strerror)}
        message = _l("The account %(account)s cannot store uploaded files in %(folder)s: %(why)s.", **placeholders)
        if command := permission_fix_command(folder, as_owner=True) or permission_fix_command(
            settings.data_dir, as_owner=True
        ):
            message = _l(
                "The account %(account)s cannot store uploaded files in %(folder)s. As root: `%(command)s`",
                command=command,
                **placeholders,
            )
        return failing("data_dir", message)
    return good("data_dir", _l("Uploaded files can be stored in %(folder)s.", **placeholders))


def settings_file(file: SettingsFile) -> DoctorFinding:
    """Check that the settings file, which contains keys and passwords, is readable but not world-readable."""
    placeholders = {"file": str(file.path)}
    if finding := check_access("settings_file", file.path, must_own=True):
        return finding
    if file.path.stat().st_mode & stat.S_IRWXO:
        return failing(
            "settings_file", _l("Others may read the keys in %(file)s: set its mode to 0600.", **placeholders)
        )
    return good("settings_file", _l("The settings are in %(file)s.", **placeholders))


def backups(settings: Settings) -> DoctorFinding:
    """Check the age of the last good backup in the backup folder, and of its off-site copy."""
    folder = settings.backup_dir
    if runs_only_workers(settings.own_file):
        return good("backups", _l("This machine only runs workers. Another one makes the backups."))
    if folder is None:
        message = _l("No backup folder is set, so backups cannot be checked: see SAANPHAEN_BACKUP_DIR.")
        return warning("backups", message)
    finding = check_access("backups", folder, must_own=True) or _last_backup(folder, DataFolder(settings.data_dir))
    if finding.status is not Status.GOOD:
        return finding
    return _check_offsite_copy(folder) or finding


def _last_backup(folder: Path, data_folder: DataFolder) -> DoctorFinding:
    placeholders = {"folder": str(folder)}
    try:
        stored = list_backups(folder, installation=data_folder.owner())
    except OSError as error:
        message = _l("The backup folder %(folder)s cannot be read: %(why)s.", why=error.strerror, **placeholders)
        return failing("backups", message, good=0)
    intact_backups = [backup for backup in stored if backup.is_intact]
    good_backups = [backup for backup in intact_backups if backup.is_sound]
    if intact_backups and not intact_backups[0].is_sound:
        message = _l(
            "The last backup in %(folder)s may not be restorable, because its pg_dump was newer than the server. "
            "Install PostgreSQL's client programs in the server's version, then run `saanphaen backup`.",
            **placeholders,
        )
        has_fallback = good_backups and SystemClock().now() - good_backups[0].created_at <= _WEEK_MISSED
        return (warning if has_fallback else failing)("backups", message, good=len(good_backups))
    has_recent = bool(good_backups) and SystemClock().now() - good_backups[0].created_at <= NIGHT_MISSED
    if not has_recent and (cause := _why_no_recent_backup_is_good(stored, folder)) is not None:
        return failing("backups", cause, good=len(good_backups))
    if not good_backups:
        message = _l("There is no good backup in %(folder)s: `saanphaen backup` makes one.", **placeholders)
        return failing("backups", message, good=0)
    age = SystemClock().now() - good_backups[0].created_at
    facts = {"good": len(good_backups), "age_seconds": round(age.total_seconds())}
    if age > NIGHT_MISSED:
        message = _l(
            "The last good backup in %(folder)s is %(hours)s hours old: check why the nightly backup is not running.",
            hours=int(age.total_seconds() // 3600),
            **placeholders,
        )
        report = failing if age > _WEEK_MISSED else warning
        return report("backups", message, **facts)
    return good(
        "backups", _l("Good backups in %(folder)s: %(count)s.", count=len(good_backups), **placeholders), **facts
    )


def _why_no_recent_backup_is_good(stored: Sequence[StoredBackup], folder: Path) -> LazyString | None:
    if stored and stored[0].is_misdated:
        return _l(
            "The last backup in %(folder)s is dated in the future, so it does not count. Check the clock, then run"
            " `saanphaen backup`.",
            folder=str(folder),
        )
    if stored and stored[0].lost_files:
        return _l(
            "The last backup in %(folder)s lacks uploaded files, so it does not count and no old backup is deleted."
            " Bring the files back or run `saanphaen accept-loss --reason TEXT`, then run `saanphaen backup`.",
            folder=str(folder),
        )
    return None


def _check_offsite_copy(folder: Path) -> DoctorFinding | None:
    """Warn unless a recent off-site copy is recorded. A second disk is no substitute, because it lacks the keys."""
    marker = folder / OFFSITE_MARKER
    placeholders = {"folder": str(folder)}
    if not marker.exists():
        message = _l(
            "The backups in %(folder)s and the keys could be lost with this machine: no off-site copy is recorded. "
            "docs/administration/backups.md says how to make one each morning.",
            **placeholders,
        )
        return warning("backups", message)
    age = SystemClock().now() - dt.datetime.fromtimestamp(marker.stat().st_mtime, dt.UTC)
    if age <= NIGHT_MISSED:
        return None
    message = _l(
        "The backups in %(folder)s were last copied elsewhere %(hours)s hours ago: run the line in"
        " /etc/cron.d/saanphaen-elsewhere by hand and see what it says.",
        hours=age // dt.timedelta(hours=1),
        **placeholders,
    )
    return warning("backups", message)


def disk(settings: Settings) -> DoctorFinding:
    """Check the free space on the disks of the data folder and of a SQLite database."""
    folders = {settings.data_dir}
    file = sqlite_file(settings.database_url)
    if file is not None:
        folders.add(file.parent)
    usages = [(shutil.disk_usage(folder), folder) for folder in map(_nearest_existing, folders)]
    usage, folder = min(usages, key=lambda usage_and_folder: usage_and_folder[0].free)
    facts = {"free_bytes": usage.free, "total_bytes": usage.total, "folder": str(folder)}
    placeholders = {"megabytes": f"{usage.free // _MEGABYTE:,}", "folder": str(folder)}
    if usage.free < _FULL_DISK_BYTES:
        return failing(
            "disk", _l("The disk of %(folder)s is full: %(megabytes)s MB are left.", **placeholders), **facts
        )
    if usage.free < min(_LOW_DISK_SHARE * usage.total, _LOW_DISK_BYTES):
        return warning(
            "disk", _l("The disk of %(folder)s is filling up: %(megabytes)s MB are left.", **placeholders), **facts
        )
    return good("disk", _l("%(megabytes)s MB are free on the disk of %(folder)s.", **placeholders), **facts)


def push(settings: Settings) -> DoctorFinding:
    """Check that web push messages can be signed, if a key is configured."""
    if settings.push_key is None:
        return good("push", _l("Web push is not set up."), configured=False)
    if finding := check_access("push", settings.push_key, must_own=True):
        return finding
    try:
        signer(settings.push_key)
    except PushNotInstalled:
        message = _l(
            "Web push cannot be signed, because a part of the program is missing. As root: `%(python)s -m pip install"
            " pywebpush`; then restart the web server and worker.",
            python=sys.executable,
        )
        return failing("push", message, configured=True)
    except PushNotReady:
        message = _l(
            "%(file)s contains no key for web push. Make one: `openssl ecparam -name prime256v1 -genkey -noout -out "
            "%(file)s`.",
            file=settings.push_key,
        )
        return failing("push", message, configured=True)
    if not settings.push_contact:
        message = _l(
            "Web push has no contact, so that some services refuse it, Apple's among them: set SAANPHAEN_MAIL_FROM to"
            " an address that can be reached, or SAANPHAEN_SITE_URL to one with https://."
        )
        return warning("push", message, configured=True)
    message = _l("Web push is ready. The contact given to push services is %(contact)s.", contact=settings.push_contact)
    return good("push", message, configured=True)


def anchors_key(settings: Settings) -> DoctorFinding:
    """Check the key that signs the audit log's checkpoints (anchors). It must be usable and private."""
    if settings.audit_key is None:
        return warning(
            "anchors_key",
            _l("No key for the anchors of the audit trail is set: rewriting the whole history would go undetected."),
        )
    if finding := check_access("anchors_key", settings.audit_key, must_own=True):
        return finding
    placeholders = {"file": str(settings.audit_key)}
    try:
        key = SigningKey.read(settings.audit_key)
    except (OSError, InvalidArgument):
        message = _l(
            "The account %(account)s cannot read the anchors' key %(file)s.",
            account=effective_user_name(),
            **placeholders,
        )
        return failing("anchors_key", message)
    if settings.audit_key.stat().st_mode & (stat.S_IRWXG | stat.S_IRWXO):
        return failing(
            "anchors_key", _l("Others may read the anchors' key %(file)s: set its mode to 0600.", **placeholders)
        )
    return good("anchors_key", _l("The anchors' key can be used."), key=key.id)


def _nearest_existing(path: Path) -> Path:
    return next(folder for folder in (path.absolute(), *path.absolute().parents) if folder.exists())
