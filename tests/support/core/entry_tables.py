"""The entry tables of the consultation's forms, and the sheets that offices paste into them."""

from __future__ import annotations

from collections.abc import Mapping

from saanphaen.web.core.task_forms import BoundForm, TaskForm, parse_form
from tests.support.core.task_forms import TODAY, typed
from tests.support.participation.answers import single_form_consultation

INVITED = ["สำนักงานเกษตรจังหวัดลำพูน", "เทศบาลเมืองลำพูน", "หอการค้าจังหวัดลำพูน"]
KNOWN = {
    "meeting": {"date": TODAY},
    "invited": [
        {"id": number, "sector_name": "ราชการส่วนภูมิภาค", "name": name, "status": "attended"}
        for number, name in enumerate(INVITED)
    ],
    "unanswered": [
        {"id": number, "speaker": "ประชาชน", "on_what": f"บทที่ {number}", "text": "ขอให้ทบทวน " * 50}
        for number in (1, 2, 3)
    ],
}
SHEET_INVITEES = FARM, HEALTH, TRADE, TOWN = (
    "สำนักงานเกษตรจังหวัดน่าน",
    "สำนักงานสาธารณสุขจังหวัดน่าน",
    "หอการค้าจังหวัดน่าน",
    "เทศบาลเมืองน่าน",
)
SIGN_IN = "ที่|ชื่อ - สกุล|ตำแหน่ง|หน่วยงาน|ลายมือชื่อ|หมายเหตุ|โทรศัพท์\n"
SIGNED = (
    "๑|นายดี มีสุข|นักวิชาการ|สนง.เกษตรจังหวัดน่าน|ดี|แทนเกษตรจังหวัด|054-1\n"
    "๒|นางอรุณี แทนคุณ|นักวิชาการ|สสจ.น่าน|อรุณี||\n๓|นายบุญมา ใจคำ|ประธาน|หอการค้าจังหวัดน่าน||ลาประชุม|"
)
MINUTES = """รายงานการประชุม
ครั้งที่ ๑/๒๕๖๙
ณ ห้องประชุม เทศบาลเมืองน่าน
ผู้มาประชุม
๑. นายดี มีสุข นักวิชาการ
แทนเกษตรจังหวัดน่าน
๒. นางอรุณี ปัญญา รักษาราชการแทน นายแพทย์สาธารณสุขจังหวัดน่าน
ผู้ไม่มาประชุม
๑. นายกเทศมนตรีเมืองน่าน ติดราชการ
ผู้เข้าร่วมประชุม
๑. นายจร มาเอง ชมรมลำไย
เริ่มประชุมเวลา ๐๙.๓๐ น.
ประธานหอการค้าจังหวัดน่าน ส่งหนังสือถึงที่ประชุม"""
TICKED = f"1|{FARM}|✓||\n2|{HEALTH}||/|\n3|{TRADE}|-|-|✓\n4|{TOWN}|||"
SHEETS = {
    "sign-in": (SIGN_IN + SIGNED, "rca_", f"No line was found for “{TOWN}”"),
    "titles": (f"ใบลงชื่อผู้เข้าร่วมประชุม||\nณ {TOWN}\n\n{SIGN_IN}{SIGNED}", "rca_", "appears above the headings"),
    "no headings": (SIGNED, "rca_", ""),
    "headings on each page": (SIGN_IN + SIGNED.replace("\n", f"\n{SIGN_IN}", 1), "rca_", ""),
    "not signed": (f"{SIGN_IN}1|นายดี||{FARM}|||\n2|นางมี||{HEALTH}|-||\n3|นายมา||{TRADE}|มา||", "__c_", "no signature"),
    "signed and away": (f"{SIGN_IN}1|นายดี||{FARM}|ดี|ลา|", "____", "several answers: “มา”, “ไม่มา”"),
    "a word for a signature": (f"{SIGN_IN}1|||{FARM}|ลาป่วย||\n2|||{HEALTH}|ไม่สะดวก||", "a___", "“ไม่สะดวก” is not"),
    "remarks": (f"{SIGN_IN}1|||{FARM}|ดี|กลับก่อน|\n2|||{HEALTH}|มี|ไม่ส่งผู้แทน|", "c___", "Accepted values: มา, ส่งผู้แทน"),
    "a post of two lines": (f"{SIGN_IN}1|นายดี|นักวิชาการ\nชำนาญการ|{FARM}|ดี||", "c___", ""),
    "morning and afternoon": (f"หน่วยงาน|ลายมือชื่อ|\n|เช้า|บ่าย\n{FARM}||ดี\n{HEALTH}||", "c___", "no signature"),
    "minutes": (MINUTES, "rc_a", "Everything from “เริ่มประชุมเวลา"),
    "minutes with tabs": (
        (
            f"ผู้มาประชุม\n๑.|นายดี มีสุข|(แทน) เกษตรจังหวัดน่าน|กรรมการ\n๒.|นางมี ดี|{HEALTH}\n"
            f"ผู้ไม่มาประชุม (ถ้ามี)\n๑.|นายมา ดี|ประธาน{TRADE}|ติดประชุมที่อื่น\n๒.|{TOWN}"
        ),
        "rcaa",
        "",
    ),
    "only the absent": (f"ผู้ไม่มาประชุม\n1. {FARM}\n2. {TOWN}", "acca", "No line for rows 2, 3"),
    "a title of the absent": (f"รายชื่อผู้ไม่มาประชุม\nที่|หน่วยงาน\n1|{FARM}", "accc", ""),
    "a column of the absent": (f"ที่|ผู้ไม่มาประชุม\n1|{FARM}", "accc", ""),
    "side by side": (f"ผู้มาประชุม|ผู้ไม่มาประชุม\n{FARM}|{HEALTH}\n{TRADE}|\n|{TOWN}", "__ca", "matches several rows"),
    "an unknown section": (f"ผู้ไม่สะดวกเดินทาง\n1. {FARM}", "_ccc", "The heading above"),
    "a section after the absent": (f"ผู้ไม่มาประชุม\n1. {FARM}\nคณะทำงาน\n1. {TOWN}", "a___", "The heading above"),
    "answers as sections": (f"มา\n{FARM}\nไม่มา\n{HEALTH}\n{TRADE}", "caa_", ""),
    "a remark below its line": (f"1. {FARM}\n(ติดราชการ)\n2. {HEALTH}", "ac__", ""),
    "remarks in the line": (f"1. {FARM} (ลา)\n2. {HEALTH} ติดธุระ\n3. {TRADE}", "a_c_", ""),
    "ticks": (f"ที่|หน่วยงาน|มา|ไม่มา|ผู้แทน\n{TICKED}", "car_", "gives no answer"),
    "merged headings": (f"ที่|หน่วยงาน|การมาประชุม||\n||มา|ไม่มา|ผู้แทน\n{TICKED}", "car_", ""),
    "merged and filled down": (f"ที่|หน่วยงาน|การมาประชุม||\nที่|หน่วยงาน|ไม่มา|มา|ผู้แทน\n{TICKED}", "acr_", ""),
    "ticks without headings": (TICKED, "____", "“✓” is not understood"),
    "ticks of the absent": (f"หน่วยงาน|ไม่มา\n{FARM}|✓\n{HEALTH}|", "a_cc", ""),
    "ticks under other words": (f"ที่|หน่วยงาน|แจ้งขัดข้อง\n1|{FARM}|✓", "_ccc", ""),
    "crosses as ticks": (f"หน่วยงาน|มา|ไม่มา\n{FARM}|x|\n{HEALTH}||x", "ca__", ""),
    "a cross beside ticks": (f"หน่วยงาน|มา\n{FARM}|✓\n{HEALTH}|x", "c___", "“x” is not understood"),
    "two of one office": (
        f"นายดี|{FARM}|มา\nนางมี|{FARM}|ลา\nนายมา|{TOWN}|มา\nนางดี|{TOWN}|มา",
        "___c",
        "several answers",
    ),
    "an office of a like name": ("ผู้มาประชุม\n1. นายดี มี ประธานสภาเกษตรจังหวัดน่าน\n2. นางมี ดี สสจ.น่าน", "_c__", ""),
    "a section of one word": (f"ผู้มาประชุม\n1. {FARM}\nไม่มาประชุม\n1. {TOWN}\n2. {TRADE}", "c_aa", ""),
    "a section or a remark": (f"1. {HEALTH}\n2. {FARM}\nลาประชุม\n3. {TOWN}", "_c__", "The heading above"),
    "sections beside": (f"ผู้มาประชุม|1. {FARM}\n|2. {HEALTH}\nผู้ไม่มาประชุม|1. {TOWN}\n|2. {TRADE}", "ccaa", ""),
    "sections in the line": (f"ผู้มาประชุม {FARM}\nผู้ไม่มาประชุม {TOWN}\n{TRADE}", "c_aa", ""),
    "nobody absent": (f"ผู้ไม่มาประชุม\n- ไม่มี -\nผู้เข้าร่วมประชุม\n1. {TOWN}", "___c", ""),
    "a title in other words": (f"บัญชีการลา\nที่|หน่วยงาน\n1|{FARM}", "_ccc", "The heading above"),
    "one office for another": (f"1. นายดี มี {TRADE} แทน {TOWN}", "____", "matches several rows"),
    "noughts and boxes": (f"{FARM}|0\n{TOWN} ☐ มา", "_cc_", "“0” is not understood"),
    "a column of ticks": ("✓\n✓\n\n✓", "cc_c", "filled in order"),
    "too few in order": ("ไม่มา\nมา\nมา", "cccc", "3 lines without names were pasted for 4 rows"),
}
OPINIONS = {"ออนไลน์": "ประชาชนต้องการรถโดยสาร", "หอการค้า": "ขอเพิ่มเที่ยวบิน", "อบจ.น่าน": "ซ่อมถนนสาย 1081"}
ANSWERS = "ลำดับ|ผลการพิจารณา|เหตุผล\n"


def evaluate(text: str, scope: Mapping[str, object]) -> object:
    """Enough for the sources of these forms: a path of names."""
    name, _dot, rest = text.partition(".")
    found = scope.get(name)
    return evaluate(rest, found) if rest and isinstance(found, Mapping) else found


def shipped(name: str) -> TaskForm:
    schema = parse_form(single_form_consultation()[f"consultation-{name}.form"])
    return TaskForm(schema, evaluate=evaluate, today=TODAY)


def minutes(more: Mapping[str, str | list[str]]) -> BoundForm:
    came = {f"attendance:s{row}:status": "attended" for row in range(3)}
    return shipped("record").submit(KNOWN, typed(**{"opinions:row": ["n0"], **came, **more}))


def table(bound: BoundForm, key: str) -> list[list[str]]:
    (found,) = (control for control in bound.controls if control.field.key == key)
    return [[cell.value() for cell in row.children if cell.field.has_value] for row in found.children]


def remarks(bound: BoundForm) -> list[str]:
    return [line for control in bound.controls if control.filled for line in control.filled.left]


def attendance(sheet: str) -> BoundForm:
    invited = [{"id": at, "name": name, "status": None} for at, name in enumerate(SHEET_INVITEES)]
    sent = {f"attendance:s{at}:status": "attended" for at in range(4)} | {"attendance:pasted": sheet.replace("|", "\t")}
    return shipped("record").submit({"meeting": {"date": TODAY}, "invited": invited}, typed(**sent))
