"""Decides how the monthly, quarterly or daily values of a measure combine into a yearly value.

A measure is a statistic in the data catalogue. Keywords in its name and unit show whether it is a rate, a stock or a
flow.
"""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.states import Aggregation

PERCENT: Final = re.compile(r"ร้อยละ|เปอร์เซ็นต์|%|per ?cent", re.IGNORECASE)
# Rates, averages, indices and prices are averaged over the year. Examples are `อัตราการว่างงาน` (unemployment rate),
# `รายได้ต่อหัว` (income per head) and `price index`.
_RATE: Final = re.compile(
    rf"{PERCENT.pattern}|อัตรา|สัดส่วน|เฉลี่ย|ดัชนี|ราคา(?!ประจำปี|คงที่)|สัมประสิทธิ์|คะแนน|อุณหภูมิ|ความหนาแน่น|ระยะเวลา"
    r"|(?:ต่อ|/) ?(?:คน|หัว|ประชากร|แสน|พัน|ครัวเรือน|ไร่|เดือน|วัน|คืน|กิโล|กก|ตัน|ลิตร|ลบ|ห้อง|day|person|night)"
    r"|\b(?:rate|ratio|share|average|avg|mean|median|index|price|per|pct|occupancy|growth)\b"
)
# A stock, such as `ประชากร` (population), `ยอดคงเหลือ` (balance) or `cumulative sales`, takes the year's last value.
_STOCK: Final = re.compile(
    r"สะสม|คงเหลือ|คงค้าง|ณ ?(?:สิ้น|วันที่)|\b(?:cumulative|ytd|balance|stock)\b"
    r"|^(?:จำนวน)?(?:ประชากร|ครัวเรือน|ผู้สูงอายุ|ผู้ประกันตน|ผู้มีงานทำ|ผู้ว่างงาน|กำลังแรงงาน|นักเรียน|เตียง|ห้องพัก|โรงแรม)"
    r"|^(?:pop|population|hh|households|rooms|beds)\b"
)
# A flow, such as `รายได้` (revenue), `จำนวนนักท่องเที่ยว` (number of tourists) or `rainfall`, is summed over the year.
_FLOW: Final = re.compile(
    r"^(?:จำนวน|ปริมาณ)?(?:รายได้|รายจ่าย|ค่าใช้จ่าย|มูลค่าการ|ยอดขาย|ยอดจำหน่าย|ผลผลิต|นักท่องเที่ยว|ผู้เยี่ยมเยือน|ผู้มาเยือน"
    r"|ผู้เข้าพัก|ผู้โดยสาร|เที่ยวบิน|อุบัติเหตุ|ผู้บาดเจ็บ|ผู้เสียชีวิต|การเกิด|การตาย|จุดความร้อน|(?:น้ำ)?ฝน|ขยะ|ครั้ง)"
    r"|\b(?:income|revenue|sales|visitors|tourists|arrivals|passengers|accidents|injuries|deaths|births|rainfall)\b"
)


def aggregation_of(measure: Measure) -> str:
    """Return the aggregation that the owner chose, or else the one that the name and unit imply.

    The result is an empty string if the aggregation cannot be determined.
    """
    text = f"{measure.name} {measure.unit}".lower().replace("_", " ")
    patterns = {Aggregation.MEAN: _RATE, Aggregation.LAST: _STOCK, Aggregation.SUM: _FLOW}
    return measure.aggregation or next((code for code, pattern in patterns.items() if pattern.search(text)), "")
