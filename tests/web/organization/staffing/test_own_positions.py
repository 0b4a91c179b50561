"""Users who change their own positions stay signed in, unless the new position has stricter requirements."""

from __future__ import annotations

from pathlib import Path

from tests.support.organization.staffed_installation import PLANNERS, StaffedInstallation

TODAY = {"v:start:day": "24", "v:start:month": "11", "v:start:year": "2569"}


def test_who_gets_a_position_by_their_own_act_stays_signed_in(sqlite_url: str, tmp_path: Path) -> None:
    site = StaffedInstallation(sqlite_url, tmp_path)
    administrator, elsewhere = site.admin(), site.admin()

    answer = administrator.post(f"/positions/{PLANNERS}", {"act": "appoint", "v:person": "admin", **TODAY})

    assert answer.status_code == 303, answer.text
    assert administrator.get("/first-steps").status_code == 200
    assert elsewhere.get("/first-steps").status_code == 303  # another browser proves anew who sits there
    site.engine.close()


def test_a_position_that_asks_for_more_ends_the_session_all_the_same(sqlite_url: str, tmp_path: Path) -> None:
    # Only in the demo does an administrator need no second factor to begin with.
    site = StaffedInstallation(sqlite_url, tmp_path, demo=True, second_factor_roles=frozenset({"province_strategy"}))
    administrator = site.admin()

    administrator.post(f"/positions/{PLANNERS}", {"act": "appoint", "v:person": "admin", **TODAY})

    assert "/sign-in" in administrator.get("/first-steps").location
    site.engine.close()
