"""Checks that the data folder has the uploads that the database names, and names those that it lacks."""

from __future__ import annotations

import os
from contextlib import suppress
from typing import Final

from flask_babel import lazy_gettext as _l
from sqlalchemy import Connection

from saanphaen.web.administration.backups.lost_uploads import accepted_losses
from saanphaen.web.administration.backups.nightly_folder import list_backups
from saanphaen.web.administration.backups.stores import referenced_upload_hashes
from saanphaen.web.administration.backups.upload_folder import UploadFolder
from saanphaen.web.administration.backups.upload_names import describe_uploads
from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good
from saanphaen.web.core.config.settings import Settings

_MAX_NAMED: Final = 20


def uploads(connection: Connection, settings: Settings) -> DoctorFinding:
    """Look for every upload. Only those that a nightly backup found damaged are read, as reading all takes long."""
    folder = UploadFolder.of_installation(settings.data_dir)
    referenced = referenced_upload_hashes(connection)
    lost = {name for name in referenced if not os.access(folder.path_of(name), os.R_OK)}
    lost |= _still_damaged(folder, settings)
    accepted = lost & accepted_losses(connection)
    lost -= accepted
    facts = {"missing": len(lost), "accepted": len(accepted)}
    if lost:
        named = sorted(describe_uploads(connection, sorted(lost)[:_MAX_NAMED]).values())
        message = _l(
            "Uploaded files that are missing or damaged: %(count)s. Check that the disk of %(folder)s is mounted and"
            " readable. `saanphaen accept-loss --reason TEXT` brings back those that a nightly backup has, and lets you"
            " accept the loss of the others. The files are: %(files)s",
            count=len(lost),
            folder=str(folder.root),
            files="; ".join(named) + ("; …" if len(lost) > _MAX_NAMED else ""),
        )
        return failing("uploads", message, **facts)
    if accepted:
        message = _l("All uploaded files are present, except %(count)s whose loss was accepted.", count=len(accepted))
        return good("uploads", message, **facts)
    return good("uploads", _l("All uploaded files are present."), **facts)


def _still_damaged(folder: UploadFolder, settings: Settings) -> set[str]:
    with suppress(OSError):  # The checks `backups` and `data_dir` report folders that cannot be read.
        backups = [] if settings.backup_dir is None else list_backups(settings.backup_dir)
        suspects = {name for backup in backups for name in backup.lost_files}
        return {name for name in suspects if folder.path_of(name).exists() and not folder.is_intact(name)}
    return set()
