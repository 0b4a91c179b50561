"""Every rejection that a user can cause from a page has a specific error message."""

from __future__ import annotations

import re
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import pytest

from saanphaen import web
from saanphaen.engine import EngineError
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.error_pages.user_messages import ENGINE_MESSAGES, user_message
from saanphaen.web.release.translations import catalogue_files, read_catalogue
from saanphaen.workflows.core.errors import DomainError

ROOT = Path(web.__file__).parents[1]
FACTS = {"days": 3, "first": "2026-11-27", "ending_body": "cabinet"}
NOT_FROM_A_PAGE = {
    "async_callback",
    "not_fresh",
    "scene_impossible",
    "demo_refused",
    "job_not_locked",
    "purge_refused",
    "unknown_scope",
}
NO_REFUSAL = {"database_unavailable", "state_unreadable"}  # they have pages of their own
TOLD_BY_ITS_VIEW = {"change_refused"}  # by the fact `why`
SAID_BY_STATUS = {"not_authorized", "limit_exceeded"}
"""Their status is their rule, as it is of all that is not found."""
SOMEBODY_WAS_FASTER = {
    "agendas_changed",
    "changed_meanwhile",
    "concurrent_update",
    "conflict",
    "enclosure_rule_changed",
    "list_changed",
    "shown_changed",
    "state_conflict",
    "substitutes_changed",
}


def kinds_of(base: type[DomainError | EngineError]) -> Iterator[type[DomainError | EngineError]]:
    for kind in base.__subclasses__():
        if not kind.__module__.startswith("tests."):
            yield from (kind, *kinds_of(kind))


def refusals() -> dict[str, DomainError | EngineError]:
    """Return one of each code, also of files that nothing has imported yet."""
    for file in (one for package in ("engine", "workflows", "web") for one in (ROOT / package).rglob("*.py")):
        if re.search(r'^    code(: \S+)? = "', file.read_text(encoding="utf-8"), re.MULTILINE):
            module = ".".join(file.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__")
            import_module(f"saanphaen.{module}")
    found = {kind.code: kind.__new__(kind) for kind in (*kinds_of(DomainError), *kinds_of(EngineError))}
    for one in found.values():
        one.facts = dict(FACTS)
    return found


@pytest.mark.usefixtures("english")
def test_each_code_has_its_rule_or_is_named_here_with_why_it_needs_none() -> None:
    found = refusals()
    told = {
        code: describe_form_refusal(one, http_status_for_error(one))
        for code, one in found.items()
        if http_status_for_error(one) != 404
    }
    general = {describe_form_refusal(Exception(), status) for status in (403, 409, 413, 422)}

    without = {code for code, refusal in told.items() if refusal in general}

    assert without == NOT_FROM_A_PAGE | NO_REFUSAL | TOLD_BY_ITS_VIEW | SAID_BY_STATUS | SOMEBODY_WAS_FASTER
    assert all(told[code] == describe_form_refusal(Exception(), 409) for code in SOMEBODY_WAS_FASTER)
    assert set(ENGINE_MESSAGES) <= set(found)
    assert not [code for code in told if code.endswith("not_found")]
    assert told["role_name_taken"] == "Another role has this name. Give another one."
    assert told["task_already_claimed"].startswith("Someone else has claimed this task.")


@pytest.mark.usefixtures("english")
def test_errors_with_the_same_code_have_the_same_message() -> None:
    errors_by_code = refusals()

    for error_class in (*kinds_of(DomainError), *kinds_of(EngineError)):
        assert user_message(error_class) == user_message(errors_by_code[error_class.code]), error_class


@pytest.mark.usefixtures("english")
def test_every_user_message_is_translated() -> None:
    messages = {user_message(error) for error in refusals().values()} - {""}

    for path in catalogue_files():
        assert messages <= {message.id for message in read_catalogue(path) if message.string}
