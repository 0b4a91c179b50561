"""Formats errors that a user can fix as one line. Any other error is a bug and keeps its traceback."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from alembic.util import CommandError
from sqlalchemy.exc import ArgumentError, DBAPIError

from saanphaen.engine import DatabaseUnavailable, DeploymentRejected, EngineError, sqlite3
from saanphaen.web.administration.backups.errors import BackupRefused
from saanphaen.web.administration.operations.errors import DeletionPaused, WrongDate
from saanphaen.web.cli.init.errors import InstallationRefused
from saanphaen.web.core.config.settings import SettingsError
from saanphaen.web.core.config.settings_file import SettingsFileError
from saanphaen.web.core.http.assets import AssetsMissing
from saanphaen.workflows.core.errors import DomainError


def describe_error(error: Exception) -> str | None:
    """Return a one-line message for an error, or None if it is not an error that a user can fix."""
    for error_type, describe in _ERROR_FORMATTERS:
        if isinstance(error, error_type):
            message = describe(error)
            return " ".join(message.split()) if message else None
    return None


def _describe_unavailable(error: DatabaseUnavailable) -> str:
    hint = " `saanphaen db upgrade` does it." if error.facts.get("reason") == "outdated" else ""
    return error.message + hint


def _message_or_docstring(error: Exception) -> str:
    return str(error) or (type(error).__doc__ or "").strip().splitlines()[0]


def _describe_os_error(error: OSError) -> str:
    return f"{error.filename or 'The system'}: {error.strerror}" if error.strerror else ""


def _first_line(error: object) -> str:
    return next(iter(str(error).strip().splitlines()), "nothing")


_ERROR_FORMATTERS: Final[tuple[tuple[type[Exception], Callable[[Any], str]], ...]] = (
    (DatabaseUnavailable, _describe_unavailable),
    (DeploymentRejected, str),
    (EngineError, lambda error: error.message),
    (DomainError, lambda error: error.message),
    (SettingsError, str),
    (SettingsFileError, str),
    (InstallationRefused, str),
    (BackupRefused, _message_or_docstring),
    (DeletionPaused, str),
    (WrongDate, str),
    (AssetsMissing, str),
    (DBAPIError, lambda error: f"Expected the database to answer, but it says: {_first_line(error.orig)}"),
    (sqlite3.Error, lambda error: f"Expected a sound database of SQLite, but it says: {_first_line(error)}"),
    (ArgumentError, lambda error: f"Expected the url of a database, but {_first_line(error)}"),
    (CommandError, lambda error: f"Expected a revision of this product, but: {_first_line(error)}"),
    (OSError, _describe_os_error),
)
