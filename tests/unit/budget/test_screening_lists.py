"""Screening lists as people write them."""

import pytest

from saanphaen.workflows.budget.action_plans.screening.reader import read_screening, results_by_activity
from saanphaen.workflows.budget.action_plans.screening.submission import RequestedActivity, RequestedProject
from tests.support.budget.screening import MILLION, PROJECTS

REQUESTS = [
    RequestedProject(
        uid,
        rank,
        name,
        0,
        [RequestedActivity(key, title, sum_ * MILLION, name) for key, (title, sum_) in parts.items()],
    )
    for rank, (uid, (name, parts)) in enumerate(PROJECTS.items(), 1)
]
ROAD, WATER, MARKET, _BRIDGE = (one.name for one in REQUESTS)
HEADER = "ลำดับ,โครงการ,กิจกรรม,ผลการพิจารณา,วงเงินที่สนับสนุน (บาท)"
LISTS = {
    "activities": f"""{HEADER}
1,{ROAD},ลาดยางถนน,Y1,6000000
,,ติดตั้งไฟส่องสว่าง,y 1,
2,แหล่งน้ำ ชุมชน,สร้างฝาย,สำรอง (Y๒),"3,500,000.-"
3,{MARKET},-,ไม่เห็นควรสนับสนุน,-""",
    "millions with subtotals": f"""หน่วย : ล้านบาท,,,,
ที่,ชื่อโครงการ,งบประมาณที่เสนอขอ,เห็นควรสนับสนุน (Y1),เห็นควรสนับสนุน (Y2)
,ประเด็นการพัฒนาที่ 1,12,8,3.5
1,{ROAD},8,8,-
2,{WATER},4,-,3.5
,รวม,12,8,3.5
3,{MARKET},1,-,-
,รวมทั้งสิ้น,13,8,3.5""",
    "outline": f"""โครงการ/กิจกรรม,Y1 (บาท),Y2 (บาท),ไม่สนับสนุน
1. {ROAD},8000000,,
กิจกรรมที่ 1 ลาดยางถนน,6000000,,
1.2 ติดตั้งไฟส่องสว่าง,2000000,,
2. {WATER},,3500000,500000
- สร้างฝาย,,,
3. {MARKET},,,1000000
รวม,8000000,3500000,1500000""",
    "ticks below two header rows": f"""โครงการ,งบประมาณ,ผลการพิจารณา,,
,,Y1,Y2,ไม่สนับสนุน
{ROAD},8000000,✓,,
{WATER},3500000,,/,
{MARKET},1000000,,,x""",
    "names last, below a row of units": f"""Y2,Y1,โครงการ
(พันบาท),(พันบาท),
,8000,{ROAD}
3500,,{WATER}
0,0,{MARKET}
3500,8000,รวม""",
    "sections": f"""โครงการ,งบประมาณ (บาท)
โครงการ Y1,
{ROAD},8000000
โครงการ Y2,3500000
{WATER},3500000
ไม่สนับสนุน,
{MARKET},1000000""",
    "several provinces": f"""จังหวัด,โครงการ,ผล,วงเงิน
แพร่,{WATER},Y1,1000000
น่าน,{ROAD},Y1,8000000
,{WATER},Y2,3500000
,{MARKET},N,""",
}


def read(text, **choices):
    return read_screening(text.encode(), REQUESTS, "TH-55", choices)


@pytest.mark.parametrize("layout", LISTS)
def test_every_layout_gives_the_same_results(layout):
    reading = read(LISTS[layout], **({"rows_of:belowth55": "read"} if layout == "several provinces" else {}))
    assert {uid: (one.outcome, one.satang) for uid, one in results_by_activity(reading.lines).items()} == {
        "paving": ("Y1", 6 * MILLION),
        "lights": ("Y1", 2 * MILLION),
        "weir": ("Y2", 3_500_000_00),
        "fair": ("unsupported", 0),
    }
    assert not reading.interpretation.questions
    assert not any(line.problem for line in reading.lines)


@pytest.mark.parametrize(
    ("rows", "problem"),
    [
        (f"1,{ROAD},,Y1,7000000", "undivided"),
        (f"2,{WATER},,Y1,4000000.01", "too_much"),
        (f"2,{WATER},,Y1,รอยืนยัน", "amount"),
        (f"2,{WATER},,Y1,-", "amount"),
        (f"2,{WATER},,Y1/Y2,", "outcome"),
        (f"2,{WATER},,ไม่สนับสนุน,500000", "unsupported_amount"),
        (f"2,{WATER} ระยะที่ 2,,Y1,\n,,สร้างฝาย,Y1,", "unknown"),
        (f"2,{WATER},,Y1,\n2,{WATER},,Y2,", "repeated"),
    ],
)
def test_a_doubtful_row_is_rejected_with_its_cause(rows, problem):
    lines = read(f"{HEADER}\n{rows}").lines
    assert ({one.problem for one in lines}, results_by_activity(lines)) == ({problem}, {})


def test_an_unstated_unit_and_a_wrong_total_raise_questions():
    text = f"โครงการ,Y1,Y2\n{WATER},3.5,"
    assert [one.reason for one in read(text).interpretation.questions] == ["amounts_too_small"]
    assert results_by_activity(read(text, money_unit="million").lines)["weir"].satang == 3_500_000_00
    assert read(LISTS["outline"].replace("รวม,8", "รวม,9")).interpretation.questions
