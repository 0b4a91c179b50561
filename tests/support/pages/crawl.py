"""Follows the links of the application's pages, and counts the SQL statements of each."""

from __future__ import annotations

import re
from collections import deque
from contextlib import contextmanager
from html import unescape
from typing import NamedTuple
from unittest.mock import patch
from urllib.parse import parse_qs, urlsplit

from sqlalchemy import event
from werkzeug.exceptions import HTTPException

from saanphaen.engine.store import database

_LINK = re.compile(r'(?:href|hx-get)="(/[^"#]*)')
_TOKEN = re.compile(r'name="csrf[-_]token" (?:content|value)="([^"]+)"')
_NOT_A_PAGE = re.compile(r"^/(static|api|v2|demo|metrics|healthz)\b|\.(<[^>]+>|[a-z]{2,8})$|/files/<[^>]+>$")
_NOT_COUNTED = re.compile(r"\s*(--|BEGIN|COMMIT|ROLLBACK|PRAGMA|SAVEPOINT|RELEASE)|.* FROM 'main'\.")


class Cost(NamedTuple):
    """A page's URL, SQL statement count and text."""

    url: str
    statements: int
    text: str


@contextmanager
def traced_statements():
    """Yield the list to which SQLite's driver adds each statement.

    A listener on SQLAlchemy's statements would turn off prepared statements, and so count something else.
    """
    statements = []
    begin = database._Connection.begin

    def begin_traced(connection):
        connection.set_trace_callback(lambda sql: None if _NOT_COUNTED.match(sql) else statements.append(sql))
        begin(connection)

    with patch.object(database._Connection, "begin", begin_traced):
        yield statements


@contextmanager
def sent_statements(engine):
    """Yield the list to which SQLAlchemy adds each statement that it sends for an engine. A batch counts once."""
    statements = []

    def collect(_connection, _cursor, statement, *_rest):
        statements.append(statement)

    sql_engine = engine._database.engine
    event.listen(sql_engine, "before_cursor_execute", collect)
    try:
        yield statements
    finally:
        event.remove(sql_engine, "before_cursor_execute", collect)


class Visitor:
    """A person of the demo, or a citizen, whose requests are counted."""

    def __init__(self, app, statements, person=None):
        self._app = app
        self._statements = statements
        self._client = app.test_client()
        if person is not None:
            token = _TOKEN.search(self._client.get("/sign-in").text)[1]
            answer = self._client.post("/demo/switch", data={"person": person, "csrf_token": token})
            assert answer.status_code == 303, f"{person} could not sign in."

    def cost(self, url, *, detail="", limit=0):
        """Request a page or one detail of a task. Above `limit`, ask again, since a first request fills caches."""
        headers = {"HX-Request": "true", "HX-Target": f"detail-{detail}"} if detail else {}
        url = f"{url}?detail={detail}" if detail else url
        for _attempt in range(2):
            self._statements.clear()
            answer = self._client.get(url, headers=headers, buffered=True)
            assert answer.status_code < 500, url
            if answer.status_code != 200 or answer.mimetype != "text/html":
                return Cost(url, 0, f'href="{answer.location or ""}"')
            if len(self._statements) <= limit:
                break
        return Cost(url, len(self._statements), answer.text)

    def crawl(self, first_urls, *, limit):
        """Yield one page of each route and tab that the visitor reaches. Task pages are left to the caller."""
        routes = self._app.url_map.bind("localhost")
        seen = {("tasks.show", "")}
        entries = (rule.rule for rule in self._app.url_map.iter_rules() if "GET" in rule.methods and not rule.arguments)
        waiting = deque([*first_urls, *sorted(entries)])
        while waiting:
            url = waiting.popleft()
            parts = urlsplit(url)
            try:
                rule, _values = routes.match(parts.path, return_rule=True)
            except HTTPException:
                continue
            page = (rule.endpoint, parse_qs(parts.query).get("tab", [""])[0])
            if page in seen or _NOT_A_PAGE.search(rule.rule):
                continue
            seen.add(page)
            cost = self.cost(url, limit=limit)
            yield cost
            links = dict.fromkeys(map(unescape, _LINK.findall(cost.text)))
            waiting.extend(sorted(links, key=lambda link: "?" in link))  # without a query, a page is as it usually is
