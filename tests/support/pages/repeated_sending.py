"""Sends a form that has just been saved again, unchanged and with one answer changed, and judges both answers."""

from __future__ import annotations

import io
import re
import secrets
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from unittest.mock import patch
from urllib.parse import urlencode, urlsplit

from flask import message_flashed
from werkzeug.datastructures import FileStorage
from werkzeug.test import encode_multipart, run_wsgi_app
from werkzeug.wrappers import Request, Response

from saanphaen.engine.store import database
from saanphaen.web.core.inputs import Action
from tests.support.pages.changed_answers import MARKER

_MULTIPART = "multipart/form-data"
_WARNINGS = {"late", "due", "active"}
# Matches a statement that stores something, such as `INSERT INTO survey_reply`, but not one that any request may run.
_WRITE = re.compile(
    r'\s*(INSERT( OR \w+)? INTO|UPDATE|DELETE FROM) "?(?!web_(received_form|session|kept_page|address))'
)
# Matches the hidden input or the checkbox with which a user confirms a form, such as `name="sure" value="0f3a"`.
_CONFIRMATION = re.compile(r'name="(sure|effects)" value="([^"]+)"')


@contextmanager
def committed_writes():
    """Yield the list to which each SQLite transaction adds the statements that stored something, once it commits."""
    committed = []
    begin = database._Connection.begin

    def begin_traced(connection):
        pending = []

        def note(statement):
            if statement == "COMMIT":
                committed.extend(pending)
            elif _WRITE.match(statement):
                pending.append(statement)

        connection.set_trace_callback(note)
        begin(connection)

    with patch.object(database._Connection, "begin", begin_traced):
        yield committed


@dataclass
class Outcome:
    """The response to one request, the forms that read it, the statements that stored something and its messages."""

    response: Response | None = None
    forms: list = field(default_factory=list)
    writes: list = field(default_factory=list)
    messages: list = field(default_factory=list)

    @property
    def is_confirmed(self):
        """Whether the user is led on, and does not read only that nothing was done."""
        is_warned = self.messages and {category for category, _text in self.messages} <= _WARNINGS
        return self.response.status_code in {302, 303} and not is_warned


class SentForm:
    """A request that a test client is about to send, with the token that every page gives its forms."""

    def __init__(self, client, environ, statements):
        self._client, self._environ, self._statements = client, environ, statements
        with Request(environ) as request:
            self.path, self._mimetype = request.path, request.mimetype
            self.values = request.form.copy()
            self.files = [(name, file.filename, file.read()) for name, file in request.files.items(multi=True)]
        self.values.setdefault("form_token", secrets.token_urlsafe())

    def send_first(self, send):
        """Send the form through the test's own client."""
        with self._observing() as outcome:
            body, status, headers = send(self._client, self._request(self.values, self.files), True)
        outcome.response = Response(body, status, headers)
        return outcome

    def send_again(self, values, files):
        """Send the form as after a double tap. The test's client does not see the response."""
        with self._observing() as outcome:
            answer = run_wsgi_app(self._client.application, self._request(values, files), buffered=True)
        outcome.response = Response(*answer)
        return outcome

    @contextmanager
    def undoing(self):
        """Put the database back afterwards, so that the test can go on."""
        engine = self._client.application.extensions["saanphaen"].engine._database.engine
        with closing(engine.raw_connection()) as pooled, closing(database._Connection(":memory:")) as copy:
            pooled.driver_connection.backup(copy)
            try:
                yield
            finally:
                copy.backup(pooled.driver_connection)

    def _request(self, values, files):
        content_type, body = self._mimetype, urlencode(list(values.items(multi=True))).encode()
        if self._mimetype == _MULTIPART:
            parts = values.copy()
            for name, filename, content in files:
                parts.add(name, FileStorage(io.BytesIO(content), filename))
            boundary, body = encode_multipart(parts)
            content_type = f"{_MULTIPART}; boundary={boundary}"
        environ = {key: value for key, value in self._environ.items() if not key.startswith("werkzeug.")}
        environ |= {"wsgi.input": io.BytesIO(body), "CONTENT_TYPE": content_type, "CONTENT_LENGTH": str(len(body))}
        self._client._add_cookies_to_wsgi(environ)
        return environ

    @contextmanager
    def _observing(self):
        outcome = Outcome()
        sent_values = Action.sent_values

        def note_form(form):
            outcome.forms.append(form)
            return sent_values(form)

        def note_message(_app, message, category):
            outcome.messages.append((category, str(message)))

        self._statements.clear()
        with patch.object(Action, "sent_values", note_form), message_flashed.connected_to(note_message):
            yield outcome
        outcome.writes = list(self._statements)


def _keeps_text(outcome):
    """Return whether a refusal shows the changed text. A dialog that gets JSON stays open with it."""
    return outcome.response.is_json or MARKER in f"{outcome.messages} {outcome.response.get_data(as_text=True)}"


def faults_of_repeat(sent, first):
    """Send the form again unchanged, and yield what is wrong with the answer."""
    with sent.undoing():
        second = sent.send_again(sent.values, sent.files)
    status, location = second.response.status_code, second.response.location or ""
    if second.writes:
        yield f"{sent.path} counts twice: {second.writes[0][:80]}"
    elif first.response.location and urlsplit(location).path != urlsplit(first.response.location).path:
        yield f"{sent.path} answers a repeat with {status} {location}"


def faults_of_changes(sent, changes):
    """Send the form again with each change, and yield the answers that lose it."""
    for change in changes:
        values = change.values
        with sent.undoing():
            outcome = sent.send_again(values, change.files)
            if not outcome.response.location and (
                asked := _CONFIRMATION.findall(outcome.response.get_data(as_text=True))
            ):
                values = values.copy()
                for name, value in asked:
                    values[name] = value
                outcome = sent.send_again(values, change.files)
        status = outcome.response.status_code
        is_stored = any(MARKER in statement or not change.is_marked for statement in outcome.writes)
        if is_stored and status < 500:
            continue
        if status >= 500 or outcome.is_confirmed:
            yield f"{sent.path} answers another {change.name} with {status} {outcome.messages}, and loses it"
        elif change.is_prose and not _keeps_text(outcome):
            yield f"{sent.path} refuses another {change.name} with {status} {outcome.messages}, and drops the text"
