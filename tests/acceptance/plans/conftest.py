"""Fixtures for the acceptance tests of plans."""

from __future__ import annotations

import shutil
from contextlib import ExitStack, closing

import pytest

from saanphaen.workflows.plans.content.offers.events import Side
from tests.support.plans.negotiation_by_file import UNITS, Mail, Planner
from tests.support.plans.paper_records import LoneOffice


@pytest.fixture
def nan(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as office:
        yield office


@pytest.fixture
def install(sqlite_template, tmp_path_factory):
    with ExitStack() as stack:

        def office(unit, **options):
            folder = tmp_path_factory.mktemp(unit)
            url = f"sqlite:///{shutil.copyfile(sqlite_template, folder / 'plans.db')}"
            return stack.enter_context(closing(LoneOffice(url, folder, unit, **options)))

        yield office


@pytest.fixture
def mail(install):
    return Mail({side: Planner(install(UNITS[side]), side) for side in Side})
