"""The preview of a release is reused only while everything that it depends on is unchanged."""

import pytest

from saanphaen.workflows.data.releases.description import ReleaseTerms
from saanphaen.workflows.data.releases.kept_preview import KeptPreview
from saanphaen.workflows.data.releases.preview import preview_release
from saanphaen.workflows.organization.positions.appointments import register_person
from tests.support.data.catalogue import NOW

TERMS = ReleaseTerms(notes="นักท่องเที่ยว", keywords="ท่องเที่ยว", contact_email="data@example.go.th")
CHANGES = {
    "value": lambda data: data.record({"2021": 101}),
    "description": lambda data: setattr(data.measure, "method", "สำรวจ"),
    "staff": lambda data: register_person(data.session, "นายก้อง สมมติ"),
}


@pytest.mark.parametrize("change", CHANGES)
def test_a_colleagues_change_outdates_it(data, change):
    data.record({"2021": 100})
    session, measure = data.session, data.measure
    kept = KeptPreview(session, measure, TERMS, preview_release(session, measure, TERMS), NOW)
    assert kept.holds(session, measure, TERMS, NOW)

    CHANGES[change](data)
    session.flush()

    assert not kept.holds(session, measure, TERMS, NOW)
