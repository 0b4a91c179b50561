"""The baseline for HTTP requests: a bare Flask application that completes tasks in plain SQL.

Like the product, each request loads the session and its user, checks the CSRF token and validates two fields. One
transaction then stores an idempotency key, checks the user's position, writes the rows of `ApprovalBaseline` and
deletes the draft. Finally the view reads the following steps for its message, and redirects to the user's next task.
`tests.benchmarks.baselines.server` serves the application.
"""

from __future__ import annotations

import secrets
from http import HTTPStatus
from typing import Final

from flask import Flask, abort, flash, g, redirect, render_template_string, request, session
from flask_wtf import CSRFProtect
from werkzeug.wrappers import Response

from tests.benchmarks.baselines.approvals import ApprovalBaseline

# `bare_holding` says who holds which position. The tasks are in `floor_task`, a table of `ApprovalBaseline`.
TABLES: Final = """
CREATE TABLE bare_person (id TEXT PRIMARY KEY, name TEXT NOT NULL);
CREATE TABLE bare_holding (person TEXT NOT NULL, position TEXT NOT NULL, PRIMARY KEY (person, position));
CREATE TABLE bare_session (token TEXT PRIMARY KEY, person TEXT NOT NULL, seen_at MOMENT NOT NULL);
CREATE TABLE bare_command (key TEXT PRIMARY KEY, at MOMENT NOT NULL);
CREATE TABLE bare_draft (task_id INTEGER PRIMARY KEY, typed TEXT NOT NULL)
"""
_SELECT_USER: Final = "SELECT p.id, p.name FROM bare_session s JOIN bare_person p ON p.id = s.person WHERE s.token = ?"
_CHECK_POSITION: Final = """
SELECT 1 FROM bare_holding h JOIN floor_task t ON t.candidate = h.position
WHERE h.person = ? AND t.id = ? AND t.state = 'created'
"""
_SELECT_FOLLOWING_STEPS: Final = """
SELECT n.name, n.candidate FROM floor_task t JOIN floor_task n ON n.instance_id = t.instance_id AND n.state = 'created'
WHERE t.id = ? LIMIT 3
"""
_SELECT_NEXT_TASK: Final = """
SELECT t.id FROM floor_task t JOIN bare_holding h ON h.position = t.candidate
WHERE h.person = ? AND t.state = 'created' ORDER BY t.id LIMIT 1
"""
_PAGE: Final = '<meta name="csrf-token" content="{{ csrf_token() }}">'


def create_app(url: str) -> Flask:
    """Create the application. As in the product, a request gets the most recently used connection."""
    app = Flask(__name__)
    app.config.update(SECRET_KEY="k" * 48, SESSION_COOKIE_HTTPONLY=True)
    CSRFProtect(app)
    idle_stores: list[ApprovalBaseline] = []

    def acquire_store() -> ApprovalBaseline:
        try:
            store = idle_stores.pop()
        except IndexError:
            store = ApprovalBaseline(url, create_tables=False)
        g.rows = store
        return store

    @app.teardown_request
    def give_back(_error: BaseException | None) -> None:
        """Return the request's connection to the pool."""
        if "rows" in g:
            idle_stores.append(g.pop("rows"))

    app.extensions["connections"] = idle_stores

    @app.get("/")
    @app.get("/sign-in")
    def page() -> str:
        return render_template_string(_PAGE)

    @app.post("/sign-in")
    def sign_in() -> Response:
        token = secrets.token_urlsafe(32)
        store = acquire_store()
        with store.connection.transaction():
            store.connection.execute(
                "INSERT INTO bare_session VALUES (?, ?, ?)", (token, request.form["login"], store.now())
            )
        session["token"] = token
        return redirect("/", code=HTTPStatus.SEE_OTHER)

    @app.post("/tasks/<int:task_id>/complete")
    def complete(task_id: int) -> Response:
        store = acquire_store()
        person = store.connection.execute(_SELECT_USER, (session.get("token", ""),)).fetchone()
        if person is None:
            abort(401)
        # The inputs have the prefix `v:`, like those of the product's task forms.
        comment = request.form.get("v:comment", "").strip()
        if len(comment) > 200:
            abort(422)
        values: dict[str, object] = {"comment": comment, "approved": request.form.get("v:approved") == "1"}
        _complete_task(store, task_id, str(person[0]), values)
        steps = ", ".join(
            f"{name} ({candidate})"
            for name, candidate in store.connection.execute(_SELECT_FOLLOWING_STEPS, (task_id,)).fetchall()
        )
        flash(f"Finished {task_id}. Next: {steps}.")
        next_task = store.connection.execute(_SELECT_NEXT_TASK, (person[0],)).fetchone()
        return redirect(f"/tasks/{next_task[0]}" if next_task else "/", code=HTTPStatus.SEE_OTHER)

    return app


def _complete_task(store: ApprovalBaseline, task_id: int, person: str, values: dict[str, object]) -> None:
    with store.connection.transaction():
        key = f"complete:{task_id}:{person}:{request.form.get('once', '')}"
        store.connection.execute("INSERT INTO bare_command VALUES (?, ?)", (key, store.now()))
        if store.connection.execute(_CHECK_POSITION, (person, task_id)).fetchone() is None:
            abort(403)
        store.advance(task_id, person, "governor@" + person.rpartition("@")[2], values)
        store.connection.execute("DELETE FROM bare_draft WHERE task_id = ?", (task_id,))
