"""Near matches of offices are suggested, and different offices are not."""

import pytest

from saanphaen.workflows.organization.structure.similar_offices import similar_offices


@pytest.mark.parametrize(
    ("typed", "registered", "is_similar"),
    [
        ("ท่องเที่ยวและกีฬาจังหวัดน่าน", "สำนักงานการท่องเที่ยวและกีฬาจังหวัดน่าน", True),
        ("พัฒนาการจังหวัดน่าน", "สำนักงานพัฒนาชุมชนจังหวัดน่าน", True),
        ("สนง.สาธารณะสุข จ.น่าน", "สำนักงานสาธารณสุขจังหวัดน่าน", True),
        ("อบต.จอจันทร์", "องค์การบริหารส่วนตำบลจอมจันทร์", True),
        ("สำนักงานเกษตรจังหวัดน่าน", "สำนักงานเกษตรและสหกรณ์จังหวัดน่าน", False),
        ("แขวงทางหลวงน่านที่ 1", "แขวงทางหลวงน่านที่ 2", False),
        ("วิทยาลัยเทคนิคปัว", "วิทยาลัยเทคนิคน่าน", False),
        ("อบต.น้ำพาง", "องค์การบริหารส่วนตำบลน้ำปาย", False),
    ],
)
def test_near_matches(typed, registered, is_similar):
    assert bool(similar_offices(typed, {"code": registered}, "TH-55")) is is_similar
