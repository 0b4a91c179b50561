"""Fixtures for the acceptance tests of plans."""

from __future__ import annotations

from contextlib import closing

import pytest

from tests.support.plans.paper_records import LoneOffice


@pytest.fixture
def nan(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as office:
        yield office
