"""Pasting an office's spreadsheet fills in the matching answers, or explains why an answer stays empty."""

from __future__ import annotations

import pytest

from tests.support.core.task_forms import TODAY, typed
from tests.web.core.task_forms.test_entry_tables import minutes, remarks, shipped, table
from web.core.task_forms import BoundForm

pytestmark = pytest.mark.usefixtures("english")
INVITED = FARM, HEALTH, TRADE, TOWN = (
    "สำนักงานเกษตรจังหวัดน่าน",
    "สำนักงานสาธารณสุขจังหวัดน่าน",
    "หอการค้าจังหวัดน่าน",
    "เทศบาลเมืองน่าน",
)
LETTERS = {"attended": "c", "represented": "r", "absent": "a", "accepted": "y", "partly": "p", "declined": "n", "": "_"}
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


def told(bound: BoundForm) -> str:
    return " ".join([*(error.message for error in bound.errors), *remarks(bound)])


def attendance(sheet: str) -> BoundForm:
    invited = [{"id": at, "name": name, "status": None} for at, name in enumerate(INVITED)]
    sent = {f"attendance:s{at}:status": "attended" for at in range(4)} | {"attendance:pasted": sheet.replace("|", "\t")}
    return shipped("record").submit({"meeting": {"date": TODAY}, "invited": invited}, typed(**sent))


@pytest.mark.parametrize("name", SHEETS)
def test_who_came_is_what_the_sheet_says_or_is_asked(name: str) -> None:
    sheet, expected, said = SHEETS[name]
    bound = attendance(sheet)

    assert "".join(LETTERS[status] for (status,) in table(bound, "attendance")) == expected
    assert said in told(bound)
    asked = {name for one in bound.controls if one.filled for remark in one.remarks("") for name in remark.about}
    assert asked == {f"v:attendance:s{at}:status" for at, letter in enumerate(expected) if letter == "_"}


def test_of_minutes_only_people_who_came_are_uninvited() -> None:
    assert table(attendance(MINUTES), "uninvited") == [["นายจร มาเอง ชมรมลำไย", ""]]
    assert table(attendance("ผู้ไม่มาประชุม\n1. นายจร มาเอง"), "uninvited") == [["", ""]]


OPINIONS = {"ออนไลน์": "ประชาชนต้องการรถโดยสาร", "หอการค้า": "ขอเพิ่มเที่ยวบิน", "อบจ.น่าน": "ซ่อมถนนสาย 1081"}
ANSWERS = "ลำดับ|ผลการพิจารณา|เหตุผล\n"


@pytest.mark.parametrize(
    ("sheet", "at", "expected", "said"),
    [
        (f"{ANSWERS}1|รับ|\n2|ไม่รับ|แพง", 0, "_ _ _", "2 lines without names were pasted for 3 rows. Paste them"),
        (f"{ANSWERS}1|รับ|\n2|ไม่รับ|แพง", 1, "_ y nแพง", "in order, starting at row 2, “ขอเพิ่มเที่ยวบิน”"),
        (f"{ANSWERS}๓|เห็นด้วย|\n๑|ไม่เห็นด้วย|แพง\n๒|บางส่วน|ปีหน้า", 2, "nแพง pปีหน้า y", "filled in order"),
        (f"{ANSWERS}1|รับ|\n2|รับ|\n4|รับ|", 0, "_ _ _", "the line numbers do not match the row numbers"),
        (
            f"{ANSWERS}1|รับไว้พิจารณา|รองบ\n2||ดูก่อน\n3|รับทราบ|",
            0,
            "_รองบ _ดูก่อน _",
            "“รับไว้พิจารณา” is not understood as “ผลการพิจารณา”. Accepted values: รับ, รับบางส่วน, ไม่รับ.",
        ),
        ("รับ\nรอก่อน|รองบ\nไม่รับ เนื่องจากแพง", 0, "y _รองบ nเนื่องจากแพง", "“รอก่อน” is not understood"),
        (f"{ANSWERS}1|ไม่รับ|แพง\n1) ค่ารถ\n2|รับ|\n3|รับ|", 0, "nแพง\n1)_ค่ารถ y y", "further paragraphs"),
        ("ที่|รับ|ไม่รับ|เหตุผล\n1|✓||\n2||✓|แพง\n3|✓|✓|", 0, "y nแพง _", "several answers"),
        ("ผู้เสนอ|ผลการพิจารณา\nอบจ.น่าน|รับ", 0, "_ _ y", "was taken to mean “ซ่อมถนนสาย 1081”"),
        ("ประชาชน|ขอฝาย|ไม่รับ|แพง", 0, "_ _ _", "was not found among"),
    ],
)
def test_an_answer_stands_at_its_opinion_or_nowhere(sheet: str, at: int, expected: str, said: str) -> None:
    known = {"unanswered": [{"id": who, "speaker": who, "text": text} for who, text in OPINIONS.items()]}
    sent = {"answers:pasted": sheet.replace("|", "\t"), "answers:pasted-at": f"v:answers:s{at}:disposition"}

    bound = shipped("answers").submit(known, typed(**sent))

    assert " ".join(LETTERS[code] + why.replace(" ", "_") for code, why in table(bound, "answers")) == expected
    assert said in told(bound)


@pytest.mark.parametrize(
    ("sheet", "first"),
    [
        ("ลำดับ|ภาคส่วน|ความเห็น\n1|เอกชน|ขอตลาด\n1) ในเมือง\n\n2) ที่ปัว\n2|ประชาชน|ขอฝาย", "ขอตลาด\n1) ในเมือง\n2) ที่ปัว"),
        ("ลำดับ|ภาคส่วน|ความเห็น\n1.|เอกชน|1.|ในเมือง\n2.|ที่ปัว\n2.|ประชาชน|ขอฝาย", "1. ในเมือง\n2. ที่ปัว"),
        ("ลำดับ|ความเห็น|ภาคส่วน\n1|ขอตลาด\n- ในเมือง\n- ที่ปัว|เอกชน\n2|ขอฝาย|ประชาชน", "ขอตลาด\n- ในเมือง\n- ที่ปัว"),
        ("เอกชน|||ขอตลาด\nในเมือง\nประชาชน|||ขอฝาย", "ขอตลาด\nในเมือง"),
        ("ที่|ภาคส่วน|ความเห็น\n1|เอกชน|ขอตลาด\nช่วงบ่าย||\nที่|ภาคส่วน|ความเห็น\n1|ประชาชน|ขอฝาย\n2||", "ขอตลาด"),
    ],
)
def test_the_paragraphs_of_a_cell_stay_one_opinion(sheet: str, first: str) -> None:
    bound = minutes({"opinions:pasted": sheet.replace("|", "\t")})

    assert table(bound, "opinions") == [["business", "", "", first], ["citizen", "", "", "ขอฝาย"]]
    assert len(remarks(bound)) == 1


def test_a_remark_goes_once_its_row_is_mended() -> None:
    bound = minutes({"opinions:pasted": "ส่วนราชการ\tสำนักงานเกษตรจังหวัดลำพูน\t\tขอฝาย\nส่วนราชการ\tแขวงทางหลวง\t\tขอถนน"})
    carried = "\n".join(remark.carried for one in bound.controls if one.filled for remark in one.filled.remarks)

    def left(**changed: str | list[str]) -> list[str]:
        later = shipped("record").open({}, {**bound.typed, **typed(**changed)})
        return [remark.text for one in later.controls if one.field.key == "opinions" for remark in one.remarks(carried)]

    assert [row[0] for row in table(bound, "opinions")] == ["regional", ""]
    assert left()[1:] == ["Row 2: “ส่วนราชการ” does not fit “ภาคส่วน”. It may mean: ราชการส่วนกลาง, ราชการส่วนภูมิภาค."]
    assert left(**{"opinions:n1:sector": "central"}) == left(**{"opinions:row": ["n0"]}) == left()[:1]
