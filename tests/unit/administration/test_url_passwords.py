"""Passwords are put into and taken out of server URLs."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from sqlalchemy import make_url

from saanphaen.web.administration.backups.postgresql import _client_url, _environment
from saanphaen.web.cli.init.questions import _with_password


@pytest.mark.parametrize(
    "address", ["me:secret@db/plans?sslmode=require", "me@db/plans?sslmode=require&password=secret"]
)
def test_client_programs_get_the_password_only_in_the_environment(address: str) -> None:
    url = make_url(f"postgresql+psycopg://{address}")
    assert _client_url(url) == "postgresql://me@db/plans?sslmode=require"
    assert _environment(url)["PGPASSWORD"] == "secret"


@pytest.mark.parametrize("user", ["me", "me@example.org"])
def test_the_mail_password_follows_the_whole_user_name(user: str) -> None:
    interview = Mock(secret=Mock(return_value="p@ss"))
    assert _with_password(interview, f"smtp://{user}@mail:587") == f"smtp://{user}:p%40ss@mail:587"
