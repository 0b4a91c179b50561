"""Fixtures for the security tests: data for access checks, and an office whose users sign in."""

from __future__ import annotations

import logging
import pickle
import shutil
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import fields
from functools import partial
from pathlib import Path

import pytest
import structlog

from tests.support.organization.accounts import Accounts, begin, open_accounts
from tests.support.product import Product
from tests.support.security.permission_data import build_permission_site
from tests.support.security.permissions import PermissionSite
from tests.support.speedups.database_cache import copy_cached_folder


@contextmanager
def _silent() -> Iterator[None]:
    """Thousands of requests write lines that nobody reads."""
    was_set, before = structlog.is_configured(), structlog.get_config()
    if not was_set:  # a test that reads the log has set it up
        structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.CRITICAL))
    try:
        yield
    finally:
        structlog.reset_defaults()
        if was_set:
            structlog.configure(**before)


def _build(empty: Path, folder: Path) -> None:
    """Leave the world in a folder: database, files, its moment, and what `PermissionSite` knows of it."""
    shutil.copyfile(empty, folder / "permissions.db")
    with _silent(), closing(build_permission_site(folder / "permissions.db", folder / "data")) as world:
        known = {one.name: getattr(world, one.name) for one in fields(world) if one.name not in {"product", "path"}}
        (folder / "known").write_bytes(pickle.dumps((world.product.clock.now().isoformat(), known)))


@pytest.fixture(scope="session")
def permission_site_of_session(
    sqlite_template: Path, shared_folder: Path, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[PermissionSite]:
    """The prepared world, made once for all workers; each has a copy."""
    folder = tmp_path_factory.mktemp("walls")
    copy_cached_folder(shared_folder / "walls", partial(_build, sqlite_template), to=folder)
    moment, known = pickle.loads((folder / "known").read_bytes())
    product = Product(
        f"sqlite:///{folder / 'permissions.db'}",
        folder / "data",
        morning=moment,
        prepared=True,
        units_manage_staff=True,
    )
    world = PermissionSite(product, folder / "permissions.db", **known)
    world.keep()
    yield world
    world.close()


@pytest.fixture
def permission_site(permission_site_of_session: PermissionSite) -> Iterator[PermissionSite]:
    """The world as it was prepared; each test leaves it as it found it."""
    world = permission_site_of_session
    signed_in = (dict(world.cookies), dict(world.tokens), dict(world.old_tokens))
    with _silent():
        yield world
    world.cookies, world.tokens, world.old_tokens = signed_in
    if world.has_changed():
        world.restore()


@pytest.fixture(scope="module", params=["sqlite", "postgresql"])
def opened(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Accounts]:
    """An application with accounts, opened once for a file."""
    yield from open_accounts(request, tmp_path_factory.mktemp("accounts"))


@pytest.fixture
def office(opened: Accounts, monkeypatch: pytest.MonkeyPatch) -> Accounts:
    """The same application as each test begins with it."""
    return begin(opened, monkeypatch)
