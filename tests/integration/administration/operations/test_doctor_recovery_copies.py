"""`doctor` notices when one of the cron jobs of point-in-time recovery stops succeeding."""

import datetime as dt
import os

import pytest

from saanphaen.web.cli.doctor.recovery import check_copies

SUNDAY_MORNING = dt.datetime(2027, 1, 10, 0, 45, tzinfo=dt.UTC)
HOURS_SINCE_SUCCESS = {"file-store/updated": 0.1, "uploads-copied": 0.1, "database-copied": 6 * 24 + 5}


@pytest.mark.parametrize(
    ("changed", "expected"),
    [
        ({}, []),
        ({"file-store/updated": 2}, ["file_store"]),
        ({"uploads-copied": 2}, ["file_store"]),
        ({"database-copied": 7 * 24 + 4.75}, ["full_backup"]),  # The backup at 03:00 today has failed.
        ({"uploads-copied": None, "database-copied": None}, ["file_store", "full_backup"]),
    ],
)
def test_each_copy_that_is_overdue_is_reported(tmp_path, changed, expected):
    (tmp_path / "file-store").mkdir()
    for name, hours in (HOURS_SINCE_SUCCESS | changed).items():
        if hours is not None:
            (tmp_path / name).touch()
            os.utime(tmp_path / name, (SUNDAY_MORNING.timestamp() - hours * 3600,) * 2)

    assert [finding.check for finding in check_copies(tmp_path, SUNDAY_MORNING)] == expected
