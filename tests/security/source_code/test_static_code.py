"""The source has no dynamic code execution, string-built SQL or raw markup outside a justified allowlist."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.security.source_code.unsafe_patterns import dangers

ROOT = Path(__file__).resolve().parents[3]
FOLDERS = ("engine", "workflows", "web", "migrations")
OUR_CONSTANTS = "statements are put together from names and numbers that stand in this file"
# (file or folder, danger): why it is none there.
ALLOWED = {
    ("engine/execution/retry.py", "guessable numbers"): "SystemRandom: jitter of pauses, no secret",
    ("engine/audit/chain_rows.py", "SQL from strings"): OUR_CONSTANTS,
    ("engine/store/database.py", "SQL from strings"): "pragmas with a number from the settings",
    ("workflows/data/versions.py", "SQL from strings"): OUR_CONSTANTS,
    ("migrations/versions/", "SQL from strings"): OUR_CONSTANTS,
    ("web/release/", "starts programs"): "checkers and listers with arguments of ours",
    (
        "web/public/output_masking.py",
        "raw markup",
    ): "previews: the input is escaped, and so is every text that masking changes",
    ("workflows/core/files/limited_process.py", "starts programs"): "our own parser scripts, without a shell",
    ("workflows/core/files/limited_process.py", "runs code"): "the child runs the parser script that our code names",
    (
        "workflows/plans/documents/rendering/pdf.py",
        "starts programs",
    ): "our own typesetter, without a shell; texts go to it in a file",
    ("web/core/display/qr_codes.py", "raw markup"): "an SVG that the QR library draws from modules; holds no text",
    (
        "web/organization/accounts/invites/views.py",
        "raw markup",
    ): "hands on the picture of web/core/display/qr_codes.py; makes none",
    (
        "web/organization/accounts/authentication/openid_client.py",
        "connects out",
    ): "the providers that the settings name",
    ("web/cli/doctor/report_email.py", "connects out"): "asks for the name of this machine",
    ("web/cli/doctor/website.py", "connects out"): "the pages of this machine, at the address where they listen",
    ("web/core/http/assets.py", "raw markup"): "icons: every value goes through Markup.format, which escapes",
    (
        "web/core/display/charts.py",
        "raw markup",
    ): "charts: workflows/core/charts/svg.py escapes every text and attribute",
    (
        "web/administration/backups/",
        "starts programs",
    ): "PostgreSQL's own programs, without a shell, with arguments of ours",
    ("web/administration/backups/", "SQL from strings"): "names of tables are quoted by the dialect",
    (
        "web/administration/privacy/index_cleanup.py",
        "SQL from strings",
    ): "REINDEX and PRAGMA take no parameters; the quoted name and the number come from the database itself",
    ("web/cli/demo.py", "connects out"): "opens the socket that the demo listens on",
    ("web/cli/serve/", "connects out"): "the socket that it listens on, and lines that callers have opened; opens none",
    ("web/cli/serve/processes.py", "runs code"): "memory for a filter of the kernel on its listening socket",
    ("web/core/runtime/html_attributes.py", "raw markup"): "attributes of components: every name and value is escaped",
    ("web/core/help/guide.py", "raw markup"): "the shipped Markdown pages, rendered with raw HTML turned off",
    (
        "web/simulation/demo/email_bodies.py",
        "raw markup",
    ): "the demo's mailbox: only listed elements remain, and every text and value goes through escape or Markup.format",
    ("web/simulation/demo/mailbox.py", "raw markup"): "hands on the body that email_bodies.py has rebuilt; makes none",
    ("web/core/search/excerpts.py", "raw markup"): "every piece goes through Markup.format or join, which escape",
    ("web/core/search/pages.py", "raw markup"): "only strips the tags of the shipped help pages",
    ("web/frontend/src/app/search-dialog.js", "raw markup"): "results made by a template, which has escaped them",
    ("web/frontend/src/modeler/index.js", "raw markup"): "a view made by a template, which has escaped it",
    ("web/frontend/src/modeler/views.js", "raw markup"): "stage buttons made by a template, which has escaped them",
    ("web/plans/cycles/labels.py", "raw markup"): "an empty one, where there is no icon",
    (
        "web/deadlines/overview/labels.py",
        "raw markup",
    ): "cells of the heat map: every value goes through Markup.format, which escapes",
    ("web/frontend/build.py", "starts programs"): "node and npm, without a shell, while developing",
    ("web/frontend/src/app/copied-table.js", "raw markup"): "parses what was pasted apart from the page, for its text",
    ("web/frontend/src/writing/paste/styles.js", "raw markup"): "parses pasted HTML in an inert document",
    ("web/frontend/src/writing/live.js", "raw markup"): "a preview made by a template, which has escaped it",
    ("web/frontend/src/writing/dialogs.js", "foreign source"): "adds the scheme to a typed link; loads nothing",
    ("web/frontend/src/writing/part.js", "raw markup"): "both versions, made by a template, which has escaped them",
    ("web/frontend/src/writing/index.js", "raw markup"): "takes parts of the page itself, read anew",
    ("web/frontend/src/modeler/comments.js", "raw markup"): "a list made by a template, which has escaped it",
    ("web/frontend/src/modeler/step-edits.js", "raw markup"): "escaped templates, and a button built with textContent",
    ("web/frontend/src/steps/step-dialog.js", "raw markup"): "fields made by a template, which has escaped them",
    ("web/frontend/src/steps/other-place.js", "raw markup"): "fields made by a template, which has escaped them",
    ("web/frontend/src/steps/kept-dialog.js", "raw markup"): "the dialog's own fields, as the browser serialised them",
    ("web/frontend/src/viewer/reading.js", "raw markup"): "parses a diagram as XML, which never enters the page",
    ("web/frontend/src/viewer/reading.js", "foreign source"): "names of XML namespaces, which are never fetched",
    ("web/processes/editor/whole_view.py", "raw markup"): "a view made by a template, which has escaped it",
    ("web/frontend/src/app/errors.js", "raw markup"): "parses an answer of our own and takes its text",
    ("web/frontend/src/app/ranking.js", "raw markup"): "reloads its own page, which the server has escaped",
    ("web/frontend/src/app/door.js", "raw markup"): "parts of its own page, which the server has escaped",
    ("web/frontend/src/app/photos.js", "raw markup"): "reloads its own page, which the server has escaped",
    ("web/frontend/src/app/lists.js", "raw markup"): "copies a template of the page, which the server has escaped",
    ("web/frontend/src/modeler/saving.js", "raw markup"): "a comparison made by a template, which has escaped it",
    ("web/core/config/nightly_timer.py", "starts programs"): "systemctl show, without a shell, with a name of ours",
    ("web/cli/init/folders.py", "starts programs"): "the system's own useradd, without a shell",
    ("web/cli/init/questions.py", "connects out"): "asks for the name of this machine",
    ("web/cli/init/choices.py", "connects out"): "tries whether a port of this machine is free; connects nowhere",
    (
        "web/core/outbound/host_resolution.py",
        "connects out",
    ): "looks up the addresses of a host for mail and for the guard; connects nowhere",
    ("web/core/outbound/smtp/connection.py", "connects out"): "the mail server, at the address of the settings",
    ("web/core/outbound/smtp/starttls.py", "connects out"): "it only encrypts the connection to the mail server",
    (
        "web/core/outbound/http_client.py",
        "connects out",
    ): "the guard before addresses that people have named: tests/security/requests/test_outgoing.py",
    ("web/administration/operations/worker.py", "connects out"): "asks for the name of this machine",
    (
        "web/templates/notifications/letter.html",
        "inline style",
    ): "a mail, no page: programs for mail know no style sheets",
    (
        "web/core/withdrawals/task_link.py",
        "raw markup",
    ): "the undo link: every value goes through Markup.format, which escapes",
    (
        "web/processes/tasks/page.py",
        "raw markup",
    ): "hidden fields: every value goes through Markup.format, which escapes",
    (
        "web/core/text/template_texts.py",
        "raw markup",
    ): "messages of our own catalogue; their variables are escaped as they are filled in",
    ("web/core/text/form_text.py", "raw markup"): "text in forms: every part goes through as_typed, which escapes",
    (
        "web/core/text/typed_text.py",
        "raw markup",
    ): "shape of typed text: every part goes through escape or Markup.format",
    (
        "workflows/deadlines/overview/forecast_dates.py",
        "guessable numbers",
    ): "a forecast, the same whenever it is asked for; no secret",
    ("workflows/deadlines/overview/duration_estimates.py", "guessable numbers"): "draws for that forecast",
    (
        "workflows/simulation/replay/participation/surveys.py",
        "guessable numbers",
    ): "invented replies for the demo; no secret",
    ("workflows/processes/deploy_rules/table_contracts.py", "guessable numbers"): "repeatable sample inputs; no secret",
    ("workflows/participation/stakeholders/undo.py", "SQL from strings"): "this text() makes a table cell, not SQL",
    ("workflows/core/files/virus_scan.py", "connects out"): "the virus scanner, at the address of the settings",
    (
        "workflows/core/files/active_content.py",
        "reads XML unhardened",
    ): "expat without entities, for parts of a document",
}


def _sources() -> Iterator[Path]:
    for folder in FOLDERS:
        for path in sorted((ROOT / folder).rglob("*")):
            inside = path.relative_to(ROOT)
            built = any(part in {"node_modules", "dist"} or part.startswith("dist-") for part in inside.parts)
            if path.suffix in {".py", ".html", ".js", ".mjs"} and not built:
                yield path


SOURCES = list(_sources())


def _reason(name: str, what: str) -> tuple[str, str] | None:
    """Return which line of the list speaks for a danger in a file."""
    return next((key for key in ALLOWED if key[1] == what and name.startswith(key[0])), None)


@pytest.fixture(scope="module")
def found() -> list[tuple[str, int, str]]:
    """File, line and danger of all that the search finds."""
    return [
        (str(path.relative_to(ROOT)), line, what)
        for path in SOURCES
        for what, line in dangers(path, path.read_text("utf-8"))
    ]


def test_nothing_dangerous_stands_outside_the_list(found: list[tuple[str, int, str]]) -> None:
    assert len(SOURCES) > 300
    assert [f"{name}:{line}: {what}" for name, line, what in found if _reason(name, what) is None] == []


def test_the_list_holds_nothing_that_is_gone(found: list[tuple[str, int, str]]) -> None:
    used = {_reason(name, what) for name, _line, what in found}

    assert set(ALLOWED) - used == set()


@pytest.mark.parametrize(
    ("text", "what"),
    [
        ("eval(words)", "runs code"),
        ("exec(words)", "runs code"),
        ("compile(words, 'a', 'exec')", "runs code"),
        ("__import__('os')", "runs code"),
        ("import pickle", "makes objects from data"),
        ("from marshal import loads", "makes objects from data"),
        ("import yaml\nyaml.load(words)", "makes objects from data"),
        ("from yaml import load", "makes objects from data"),
        ("import subprocess", "starts programs"),
        ("import os\nos.system(words)", "starts a shell"),
        ("run(words, shell=True)", "starts a shell"),
        ("import random", "guessable numbers"),
        ("hashlib.md5(words)", "weak hash"),
        ("from hashlib import sha1", "weak hash"),
        ("get(address, verify=False)", "believes any certificate"),
        ("app.run(debug=True)", "debugger"),
        ("app.debug = True", "debugger"),
        ("Environment(autoescape=False)", "raw markup"),
        ("from markupsafe import Markup", "raw markup"),
        ("from flask import Markup", "raw markup"),
        ("import urllib.request", "connects out"),
        ("from urllib import request", "connects out"),
        ("import smtplib", "connects out"),
        ("etree.fromstring(data)", "reads XML unhardened"),
        ("import xml.etree.ElementTree", "reads XML unhardened"),
        ("etree.XMLParser(resolve_entities=True)", "reads XML unhardened"),
        ("session.execute(text(f'SELECT {name}'))", "SQL from strings"),
        ("session.execute(text('SELECT ' + name))", "SQL from strings"),
        ("session.execute(text('SELECT %s' % name))", "SQL from strings"),
        ("session.execute(text('SELECT {}'.format(name)))", "SQL from strings"),
        ("connection.exec_driver_sql(f'DROP {name}')", "SQL from strings"),
        ("Base.metadata.create_all(engine)", "tables without a migration"),
        ("archive.extractall(folder)", "unpacks by foreign names"),
    ],
)
def test_the_search_finds_it_in_python(text: str, what: str) -> None:
    assert what in {found for found, _line in dangers(Path("a.py"), text)}


@pytest.mark.parametrize(
    ("name", "text", "what"),
    [
        ("a.html", "{{ words|safe }}", "raw markup"),
        ("a.html", "{% autoescape false %}", "raw markup"),
        ("a.html", "<p class={{ words }}>", "unquoted attribute"),
        ("a.html", '<p onclick="go()">', "inline script"),
        ("a.html", "<script>go()</script>", "inline script"),
        ("a.html", '<a href="javascript:go()">', "inline script"),
        ("a.html", '<p hx-on:click="go()">', "inline script"),
        ("a.html", '<p style="color: red">', "inline style"),
        ("a.html", '<script src="https://cdn.example/a.js"></script>', "foreign source"),
        ("a.js", "eval(words)", "runs code"),
        ("a.js", "new Function(words)", "runs code"),
        ("a.js", "place.innerHTML = words", "raw markup"),
        ("a.js", "place.insertAdjacentHTML('beforeend', words)", "raw markup"),
        ("a.js", "setTimeout('go()', 1)", "runs code"),
        ("a.js", "fetch('https://example.org')", "foreign source"),
        ("a.js", "window.addEventListener('message', go)", "listens to other windows"),
    ],
)
def test_the_search_finds_it_in_pages_and_scripts(name: str, text: str, what: str) -> None:
    assert what in {found for found, _line in dangers(Path(name), text)}


def test_the_linter_watches_security_in_everything_that_is_shipped() -> None:
    lint = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["tool"]["ruff"]["lint"]

    assert lint["select"] == ["ALL"]
    assert [rule for rule in lint["ignore"] if re.fullmatch(r"S\d*", rule)] == ["S101"], (
        "assert is for the type checker"
    )
    for place, rules in lint["per-file-ignores"].items():
        assert place.startswith("tests/") or not [rule for rule in rules if re.fullmatch(r"S\d*", rule)], place


def test_a_security_rule_is_switched_off_line_by_line_and_never_for_a_file() -> None:
    whole = [
        str(path.relative_to(ROOT))
        for path in SOURCES
        if re.search(r"^\s*#\s*(?:ruff|flake8): *noqa", path.read_text("utf-8"), re.MULTILINE)
    ]

    assert whole == []


def test_pages_may_evaluate_nothing_and_ask_only_this_server() -> None:
    base = (ROOT / "web" / "templates" / "base.html").read_text("utf-8")

    assert '"allowEval":false' in base
    assert '"selfRequestsOnly":true' in base
