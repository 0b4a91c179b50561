"""Holds the texts that charts add themselves. Documents need them too, so they are not in the web catalogue."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final


@dataclass(frozen=True, slots=True)
class ChartTexts:
    """The texts in one language."""

    no_data: str = "No data"
    provisional: str = "Preliminary"
    period: str = "Period"
    area: str = "Area"
    item: str = "Item"
    value: str = "Value"
    latest: str = "Latest value"
    target: str = "Target"
    baseline: str = "Baseline"
    reached: str = "The target is met."
    remaining: str = "Distance to the target: {}"
    unit: str = "Unit: {}"
    range: str = "{} to {}"
    not_drawn: str = "Only in the table: {}"
    millions: str = "{}M"
    trillions: str = "{}T"
    outlines: str = "Outlines: Tae Noppakun Wongsrinoppakun, svg-maps, CC BY 4.0, simplified"
    seats: str = "Circles show the approximate locations of districts (GeoNames, CC BY 4.0)."


ENGLISH: Final = ChartTexts()
THAI: Final = ChartTexts(
    no_data="ไม่มีข้อมูล",
    provisional="ข้อมูลเบื้องต้น",
    period="ช่วงเวลา",
    area="พื้นที่",
    item="รายการ",
    value="ค่า",
    latest="ค่าล่าสุด",
    target="ค่าเป้าหมาย",
    baseline="ค่าฐาน",
    reached="บรรลุเป้าหมายแล้ว",
    remaining="ห่างจากเป้าหมาย {}",
    unit="หน่วย: {}",
    range="{} ถึง {}",
    not_drawn="แสดงเฉพาะในตาราง: {}",
    millions="{} ล้าน",
    trillions="{} ล้านล้าน",
    outlines="เส้นขอบเขต: Tae Noppakun Wongsrinoppakun, svg-maps, CC BY 4.0 (ลดรายละเอียด)",
    seats="วงกลมแสดงที่ตั้งของอำเภอโดยประมาณ (GeoNames, CC BY 4.0)",
)
