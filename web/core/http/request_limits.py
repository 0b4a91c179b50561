"""Limits the size of requests and removes NUL characters. Only signed-in users may send large requests."""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from functools import cached_property
from tempfile import SpooledTemporaryFile
from typing import IO, Any, Final, TypeVar

from flask import Flask, Request, abort, current_app, request
from itsdangerous import BadData
from typing_extensions import override
from werkzeug.datastructures import ImmutableMultiDict, iter_multi_items
from werkzeug.http import parse_cookie

from saanphaen.web.core.composition import present_user
from saanphaen.web.core.http.cookies import COOKIE_NAME, SECURE_COOKIE_NAME, Cookie
from saanphaen.web.core.runtime.logs import log
from saanphaen.workflows.core.files.errors import StoreFull

API_PATHS: Final = re.compile(r"/(v2|api/v1|oauth/token)(/|$)")
MAX_ORDINARY_BYTES: Final = 4 * 1024 * 1024
"""The size limit of a request without files. Typed input is far smaller."""
MAX_TASK_FORM_BYTES: Final = 32 * 1024 * 1024
"""The size limit of a task form, which may have thousands of rows. A Thai character takes nine bytes."""
MAX_REQUEST_LINE: Final = 16 * 1024
"""The size limit in bytes of the line with the method and URL. It allows about 1,800 Thai characters."""
NO_TEMPORARY_SPACE: Final = "Expected room for the request in the server's temporary folder. Tell the administrator."
_MAX_FILE_BYTES_IN_MEMORY: Final = 500 * 1024
_MAX_FORM_ENTRIES: Final = 200_000
_TAKES_LONG_FORM: Final = "saanphaen_takes_long_form"
_TAKES_FILES: Final = "saanphaen_takes_files"
View = TypeVar("View", bound=Callable[..., Any])


def takes_files(view: View) -> View:
    """Mark a view that accepts files, so that the installation's upload limit applies to it."""
    setattr(view, _TAKES_FILES, True)
    return view


def takes_long_form(view: View) -> View:
    """Mark a view to which people send the form of a task."""
    setattr(view, _TAKES_LONG_FORM, True)
    return view


def install_request_limits(app: Flask) -> None:
    """Set the size limit of every request before its body is read."""
    app.request_class = SanitizedRequest
    app.before_request(_apply_limits)


def max_accepted_bytes(app: Flask, cookies: str) -> int:
    """Return the largest body that any page accepts from a client with these cookies, without a query.

    A server that buffers whole requests need not keep a larger body, because the application rejects it unread.
    """
    interface = app.session_interface
    signing = interface.get_signing_serializer(app) if isinstance(interface, Cookie) else None
    for name, value in parse_cookie(cookies).items():
        with suppress(BadData):
            if name in {COOKIE_NAME, SECURE_COOKIE_NAME} and signing is not None and "_user_id" in signing.loads(value):
                return max(MAX_TASK_FORM_BYTES, int(app.config["MAX_CONTENT_LENGTH"]))
    return MAX_ORDINARY_BYTES


def ordinary_limit() -> int:
    """Return the size limit in bytes for a page that accepts neither files nor a task form."""
    return min(MAX_ORDINARY_BYTES, int(current_app.config["MAX_CONTENT_LENGTH"]))


def _apply_limits() -> None:
    if "\0" in request.path:
        abort(404)  # no record has NUL in its name, and databases reject it in queries
    view = current_app.view_functions.get(request.endpoint or "")
    if getattr(view, _TAKES_LONG_FORM, False) and present_user().is_authenticated:
        request.max_form_memory_size = MAX_TASK_FORM_BYTES
        request.max_form_parts = _MAX_FORM_ENTRIES
        if not getattr(view, _TAKES_FILES, False) or request.mimetype != "multipart/form-data":
            request.max_content_length = MAX_TASK_FORM_BYTES
    elif not getattr(view, _TAKES_FILES, False) or not present_user().is_authenticated:
        request.max_content_length = ordinary_limit()


class SanitizedEntries(ImmutableMultiDict[str, Any]):
    """The parameters of a URL or form, with NUL characters removed.

    PostgreSQL cannot store NUL. Nobody types it, but text pasted from other programs may contain it.
    """

    def __init__(self, mapping: Any = None) -> None:
        pairs = iter_multi_items(mapping) if mapping else ()
        super().__init__([(_remove_nul(name), _remove_nul(entry)) for name, entry in pairs])


def log_temporary_folder_failure(failure: OSError) -> None:
    """Warn that the temporary folder could not take a request's body."""
    log.warning("upload_not_possible", code=StoreFull.code, folder="temporary", reason=failure.strerror)


class _ReceivedFile(SpooledTemporaryFile[bytes]):
    """An uploaded file. If the temporary folder cannot take it, it is discarded and the rest of the form is parsed."""

    failure: OSError | None = None

    @override
    def write(self, data: Any) -> int:
        if self.failure is None:
            try:
                super().write(data)
                self.flush()
            except OSError as error:
                self.failure = error
                with suppress(OSError):  # Closing tries again to write what is buffered.
                    self.close()
        return len(data)

    @override
    def seek(self, *position: Any) -> int:
        return 0 if self.failure else super().seek(*position)


class SanitizedRequest(Request):
    """A request whose parameters contain no NUL characters, and whose files were received completely."""

    parameter_storage_class = SanitizedEntries

    @cached_property
    def _received_files(self) -> list[_ReceivedFile]:
        return []

    @override
    def close(self) -> None:
        """Close all temporary files, including that of an upload which was broken off."""
        super().close()
        for file in self._received_files:
            file.close()

    @override
    def _get_file_stream(self, *_details: Any, **_named_details: Any) -> IO[bytes]:
        file = _ReceivedFile(max_size=_MAX_FILE_BYTES_IN_MEMORY)
        self._received_files.append(file)
        return file

    @override
    def _load_form_data(self) -> None:
        """Parse the form. Only the first access raises `StoreFull`, so the error page can show what was typed."""
        if "form" in self.__dict__:
            return
        super()._load_form_data()
        for file in self._received_files:
            if file.failure is not None:
                log_temporary_folder_failure(file.failure)
                raise StoreFull(NO_TEMPORARY_SPACE) from file.failure


def _remove_nul(entry: Any) -> Any:
    return entry.replace("\0", "") if isinstance(entry, str) else entry
