"""Writes known lists in layouts and file formats that a seed picks."""

import io
import random
from decimal import Decimal
from html import escape

import xlwt

from saanphaen.workflows.imports.readers.sheets import column_to_letters
from tests.support.files.word_files import document, p, table
from tests.support.imports.list_files import csv_text, open_document, web_page, workbook

ABOVE = object()
LEFT = object()
"""A cell that is merged with its neighbour. Formats without merged cells leave it empty."""
THAI_DIGITS = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")

PROJECTS = (
    ("ก่อสร้างฝายน้ำล้น บ้านห้วยหก", "โครงการชลประทานลำปาง", 2_500_000, None),
    ("รวมพลังขุดลอกลำห้วย ระยะที่ 2", "โครงการชลประทานลำปาง", 30_000, 1_120_000),
    ("ส่งเสริมข้าวอินทรีย์ ครบวงจร", "สำนักงานเกษตรจังหวัด", 2_571_000, 2_572_000),
    ("ปรับปรุงถนนสายหลัก ระยะทาง 12 กิโลเมตร", "แขวงทางหลวงชนบท", None, 45_000_000),
    ("ติดตั้งไฟฟ้าส่องสว่าง จำนวน 40 จุด", "แขวงทางหลวงชนบท", 1_207_000, 500_000),
    ("หนึ่งตำบลหนึ่งล้านบาท เพื่ออาชีพ", "สำนักงานพัฒนาชุมชนจังหวัด", 1_000_000, 1_000_000),
)
MISLEADING_NAMES = (
    *("โครงการ", "ชื่อโครงการ", "รายการ", "งบประมาณ", "ประเด็นการพัฒนาที่ 1 ด้านเศรษฐกิจ", "แผนงานพัฒนาเด็ก"),
    *("รวม", "รวม 3 วัยใส่ใจสุขภาพ", "รวมพลังชุมชน", "Total Fitness", "ร้อยละร้อยอ่านออก", "หมายเหตุเมืองเก่า"),
    *("กิจกรรมที่ 1 ค่ายเยาวชน", "กิจกรรมวันเด็ก", "ถนนสายหลัก (ต่อ)", "และเราจะเติบโต"),
)
TOTAL_IN_WORDS = "ห้าสิบเจ็ดล้านห้าแสนบาทถ้วน"
PEOPLE = (
    ("นาย", "สมมติ ใจดี", "นักวิชาการเกษตร", "สำนักงานเกษตรจังหวัด", (2023, 10, 1)),
    ("นางสาว", "ทดลอง รักงาน", "นักจัดการงานทั่วไป", "สำนักงานเกษตรจังหวัด", (2022, 4, 18)),
    ("นาง", "รวมพร มีสุข", "นิติกร", "สำนักงานจังหวัด", (2024, 2, 3)),
)
YEARS = (2017, 2019, 2022)
NORTHERN_INCOME = (19_046, 19_843, 20_270)
STATISTICS = (
    ("TH", "ทั่วราชอาณาจักร", "Whole Kingdom", (26_946, 26_018, 27_352)),
    ("TH-50", "เชียงใหม่", "Chiang Mai", (18_934, 20_443, 22_195)),
    ("TH-52", "ลำปาง", "Lampang", (19_799, 19_850, 20_466)),
    ("TH-58", "แม่ฮ่องสอน", "Mae Hong Son", (2_560, 2_562, 2_565)),
)


class Layout(dict):
    """The traits that were picked, by name. The first option of each trait is that of a clean file."""

    def __init__(self, seed):
        self.seed = seed

    def pick(self, trait, *options):
        """Return the option for a trait; without a seed, the first."""
        chance = random.Random(f"{self.seed} {trait}")
        options = options or (False, True)
        return self.setdefault(trait, options[0] if self.seed is None else chance.choice((options[0], *options)))


def project_file(layout):
    """Return `PROJECTS` as a file."""
    unit = layout.pick("unit", "baht", "million", "thousand")
    word = {"baht": "บาท", "million": "ล้านบาท", "thousand": "พันบาท"}[unit]
    where = layout.pick("unit stated in", "header", "title", "nowhere")
    header = _project_header(layout, f" ({word})" if where == "header" else "")
    titles = [[text] for text in layout.pick("title", (), ("บัญชีโครงการ จังหวัดลำปาง",), ("แบบ จ.1", "จำนวน 6 โครงการ"))]
    if where == "title":
        titles.append([f"หน่วย : {word}"])
    rows = [*titles, *header]
    groups = layout.pick("groups", None, "headings", "subtotals", "restart")
    sums = layout.pick("unlabelled subtotals", None, "above", "below", "above, with a total") if not groups else None
    rows += [[None, "โครงการตามแผนพัฒนาจังหวัด", None, *_money(layout, PROJECTS)]] * (sums == "above, with a total")
    for start in (0, 3):
        rows += [[f"ประเด็นการพัฒนาที่ {start // 3 + 1} ด้านเศรษฐกิจ"]] * bool(groups)
        name = layout.pick("subtotal name", "โครงการพัฒนาพื้นที่", "ส่งเสริมอาชีพ") + "กข"[start // 3]
        subtotal = [None, name, None, *_money(layout, PROJECTS[start : start + 3])]
        rows += [subtotal] * (sums in ("above", "above, with a total"))
        for index in range(start, start + 3):
            rows += _project_rows(layout, index, index + 1 - start * (groups == "restart"))
        rows += [[None, "รวม", None, *_money(layout, PROJECTS[start : start + 3])]] * (groups == "subtotals")
        rows += [subtotal] * (sums == "below")
        rows += [[], *titles, *_repeated(layout, header)] * (start == 0 and layout.pick("page break"))
    if label := layout.pick("total row", None, "รวมทั้งสิ้น", "รวม 6 โครงการ"):
        rows.append([label, LEFT, LEFT, *_money(layout, PROJECTS)])
    if note := layout.pick(
        "footer", None, f"({TOTAL_IN_WORDS})", f"หมายเหตุ รวมเป็นเงิน 57,500,000 บาท ({TOTAL_IN_WORDS})"
    ):
        rows.append([note])
    return _file(layout, rows)


def flat_export(layout, kind):
    """Return a database export whose records look like headers, totals and continuations, and its names and baht."""
    chance = random.Random(layout.seed)
    names = ["โครงการขุดสระ", *chance.sample(MISLEADING_NAMES, 6), "โครงการวางท่อ"]
    amounts = [chance.randrange(500_000, 900_000) for _name in names]
    if kind == "projects" and layout.pick("record without an amount"):
        amounts[chance.randrange(1, 7)] = None
    columns = {
        "ปีงบประมาณ": [2571] * len(names),
        "รายการ" if kind == "budget" else "ชื่อโครงการ": names,
        "หน่วยดำเนินงาน": [chance.choice(PROJECTS)[1] for _name in names],
        "งบประมาณ (บาท)": amounts,
    }
    if kind == "progress":
        columns["เบิกจ่าย (บาท)"] = [baht // 3 for baht in amounts]
    if layout.pick("province"):
        columns["จังหวัด"] = ["ลำปาง"] * len(names)
    if layout.pick("shuffled columns"):
        columns = dict(chance.sample(list(columns.items()), len(columns)))
    if layout.pick("numbers"):
        columns = {"ลำดับ": range(1, len(names) + 1)} | columns
    rows = [list(columns), *map(list, zip(*columns.values(), strict=True))]
    layout["signature"] = False
    return _file(layout, rows), list(zip(names, amounts, strict=True))


def _repeated(layout, header):
    """Return the header of a further page, which may lack the headings of its first columns."""
    blank = layout.pick("blank page headings", 0, 1, 2)
    return [[None] * blank + row[blank:] for row in header]


def _project_header(layout, unit):
    labels = [
        layout.pick("number heading", "ลำดับ", "ที่"),
        layout.pick("name heading", "ชื่อโครงการ", "โครงการ/กิจกรรม", "โครงการ"),
        layout.pick("office heading", "หน่วยดำเนินงาน", "หน่วยงาน\nรับผิดชอบหลัก"),
    ]
    years = [*layout.pick("years", ("ปี 2571", "ปี 2572"), (2571, 2572), ("พ.ศ. ๒๕๗๑", "พ.ศ. ๒๕๗๒"))]
    if layout.pick("total column"):
        years.append("รวม")
    if layout.pick("header", "one row", "two rows", "enacted block") == "one row":
        return [[*labels, *(f"{year}{unit}" for year in years)]]
    blocks = ["งบประมาณ"] if layout["header"] == "two rows" else ["งบประมาณตามแผน", "งบประมาณที่ได้รับจัดสรร"]
    above = [cell for block in blocks for cell in (f"{block}{unit}", *[LEFT] * (len(years) - 1))]
    return [[*labels, *above], [ABOVE] * len(labels) + years * len(blocks)]


def _project_rows(layout, index, number):
    name, office = PROJECTS[index][:2]
    money = _money(layout, PROJECTS[index : index + 1])
    number = layout.pick("numbers", "{}", "{}.").format(number)
    if index and office == PROJECTS[index - 1][1]:
        office = layout.pick("same office", None, '"', "〃") or office
    first, rest = name.split(" ", 1)
    return {
        "one row": [[number, name, office, *money]],
        "typed over two": [[number, first, office, *money], [None, rest]],
        "amount on the second": [[number, first, office], [None, rest, None, *money]],
        "merged over two": [[number, name, office, *money], [ABOVE] * (3 + len(money))],
    }[layout.pick("record", "one row", "typed over two", "amount on the second", "merged over two")]


def _money(layout, projects):
    amounts = [sum(project[column] or 0 for project in projects) for column in (2, 3)]
    if layout["total column"]:
        amounts.append(sum(amounts))
    if layout["header"] == "enacted block":
        amounts += [amount // 2 for amount in amounts]
    divisor = {"baht": 1, "thousand": 1_000, "million": 1_000_000}[layout["unit"]]
    mark = layout.pick("closing mark", "", ".-", "-.") if divisor == 1 else ""
    return [
        _number(layout, Decimal(amount) / divisor, mark) if amount else layout.pick("none", None, "-")
        for amount in amounts
    ]


def _number(layout, number, mark=""):
    style = layout.pick("digits", "number", "text", "thai")
    if style == "number":
        return int(number) if number == int(number) else float(number)
    return f"{number:,}{mark}".translate(THAI_DIGITS if style == "thai" else {})


def spending_file(layout):
    """Return `PROJECTS` as a sheet that the readers of budgets and of progress both accept. See `spending`."""
    unit = layout.pick("unit", "baht", "million", "thousand")
    word, divisor = {"baht": ("บาท", 1), "million": ("ล้านบาท", 10**6), "thousand": ("พันบาท", 1_000)}[unit]
    titles = [
        [layout.pick("title", "ผลการเบิกจ่าย ปีงบประมาณ 2571", "จังหวัดลำปาง ปีงบประมาณ พ.ศ. ๒๕๗๑")],
        [f"หน่วย : {word}"],
    ]
    header = ["ที่", "รหัสงบประมาณ", "โครงการ/กิจกรรม", "หน่วยดำเนินการ", "งบประมาณ", "เบิกจ่าย"]
    prefix = layout.pick("first word", "", "โครงการ", "กิจกรรม")
    sums = layout.pick("subtotals", None, "above", "above", "below", "nested")
    numbers = layout.pick("numbers", None, "items", "outline")
    code = layout.pick("codes", None, "P-{}", "7015320000100321000{}")

    def figures(projects):
        return [
            _number(layout, Decimal(sum(column)) / divisor) for column in zip(*map(spending, projects), strict=True)
        ]

    rows = [*titles, header, *[[None, None, f"{prefix}ตามแผนจังหวัด", None, *figures(PROJECTS)]] * (sums == "nested")]
    for group, projects in enumerate((PROJECTS[:3], PROJECTS[3:]), 1):
        office = layout.pick("office of subtotals", None, "สำนักงานจังหวัด")
        own = group if numbers == "outline" and sums != "below" else None
        subtotal = [own, None, f"{prefix}พัฒนาพื้นที่{'กข'[group - 1]}", office, *figures(projects)]
        rows += [subtotal] * (sums in ("above", "nested"))
        for part, project in enumerate(projects, 1):
            count = 3 * group - 3 + part
            number = {None: None, "items": count, "outline": f"{group}.{part}"}[numbers]
            rows.append([number, code and code.format(count), prefix + project[0], project[1], *figures([project])])
        rows += [subtotal] * (sums == "below")
        rows += [[], *titles, *_repeated(layout, [header])] * (group == 1 and layout.pick("page break"))
    return _file(layout, rows + [[None, None, "รวมทั้งสิ้น", None, *figures(PROJECTS)]] * layout.pick("total row"))


def spending(project):
    """Return the budget and the payments of one of `PROJECTS` in baht."""
    budget = sum(amount or 0 for amount in project[2:])
    return budget, budget // 1_000 // len(project[0]) * 1_000


def staff_file(layout):
    """Return `PEOPLE` as a file."""
    date = layout.pick("dates", "{d}/{m}/{be}", "{y}-{m:02}-{d:02}", "{m}/{d}/{y}", "{d}/{m}/{y}")
    in_parts = layout.pick("name in parts")
    order = layout.pick("order", (0, 1, 2), (2, 1, 0))
    names = ["คำนำหน้า", "ชื่อ", "นามสกุล"] if in_parts else ["ชื่อ - สกุล"]
    others = ("ตำแหน่ง", "หน่วยงาน", "ตั้งแต่วันที่")
    header = ["ลำดับ", *names, *(others[column] for column in order)]
    rows = [["บัญชีรายชื่อเจ้าหน้าที่"]] * layout.pick("title") + [header]
    for number, (title, name, position, office, (year, month, day)) in enumerate(PEOPLE, 1):
        same = layout.pick("same office", None, '"', ABOVE) if number == 2 else None
        cells = (position, same or office, date.format(y=year, be=year + 543, m=month, d=day))
        rows += [[], *_repeated(layout, [header])] * (number == 3 and layout.pick("page break"))
        rows.append(
            [number, *([title, *name.split()] if in_parts else [title + name]), *(cells[column] for column in order)]
        )
    if layout["same office"] is ABOVE:
        layout.pick("format", "xlsx", "xls", "docx")
    return _file(layout, rows + [["รวม 3 คน"]] * layout.pick("count"))


def statistics_file(layout, above=(), below=(), notes=(), mark=""):
    """Return `STATISTICS` as a file, with lines `above` and `below` its title, `notes`, and a `mark` on its last year."""
    name = layout.pick("areas", "{0}", "{1}", "{0} {1}")
    years = [layout.pick("years", "{be}", "{y}", "ปี {be}").format(y=year, be=year + 543) for year in YEARS]
    years[-1] += mark
    heading = layout.pick("area heading", "จังหวัด", "ภาคและจังหวัด", "Province")
    wide = [
        [name.format(*names), *(_number(layout, amount) for amount in values)] for _code, *names, values in STATISTICS
    ]
    long = [[year, row[0], value] for row in wide for year, value in zip(years, row[1:], strict=True)]
    shape = layout.pick("shape", "wide", "two header rows", "long", "transposed")
    if shape == "long":
        rows = [["ปี", heading, "ค่าข้อมูล"], *long]
    elif shape == "transposed":
        rows = [list(row) for row in zip(["ปี", *years], *wide, strict=True)]
    else:
        header = [[heading, *years]] if shape == "wide" else [[heading, "ปี", LEFT, LEFT], [ABOVE, *years]]
        rows = _statistics_pages(layout, header, wide)
    title = layout.pick(
        "title",
        "{name} (บาท)",
        "ตาราง 3 {name} (บาท) จำแนกตามจังหวัด",
        "{name} (บาท) (ปรับปรุงเมื่อ มีนาคม 2568)",
        "{name} (บาท) รายจังหวัด (ประมาณการไตรมาส 2 เดือนมิถุนายน 2568)",
    )
    titles = [[line] for line in (*above, title.format(name="รายได้เฉลี่ยของครัวเรือน"), *below)]
    rows += [[note] for note in notes]
    return _file(layout, [*titles, *rows, *[["ที่มา: สำนักงานสถิติแห่งชาติ"]] * layout.pick("source")])


def _statistics_pages(layout, header, rows):
    """Return a table with a row for each area, perhaps with codes, a subtotal and a second printed page."""
    numbers = {"official": (0, 50, 52, 58), "running": (1, 2, 3, 4), "the publisher's": (0, 52, 50, 51)}
    if subtotal := layout.pick("subtotal", None, "รวมภาคเหนือ", "ภาคเหนือ"):
        rows = [*rows, [subtotal, *(_number(layout, value) for value in NORTHERN_INCOME)]]
    if codes := layout.pick("codes", None, *numbers):
        heading = layout.pick("code heading", "รหัสจังหวัด", "จังหวัด")
        header = [[cell, *row] for cell, row in zip((heading, ABOVE), header, strict=False)]
        rows = [[code, *row] for code, row in zip((*numbers[codes], 0), rows, strict=False)]
    blank = layout.pick("page header", None, (), (0,), (-1,), (0, -2))
    if blank is None:
        return [*header, *rows]
    again = [[None if cell in (ABOVE, LEFT) else cell for cell in row] for row in header]
    for at in blank:
        again[-1][at] = None
    return [*header, *rows[:2], *again, *rows[2:]]


def _file(layout, rows):
    rows += [[], [None, "ลงชื่อ ........ ผู้จัดทำ"]] * layout.pick("signature")
    kind = layout.pick("format", "xlsx", "xls", "ods", "html", "docx", "csv", "tsv")
    if kind == "docx":
        return _docx(rows)
    if layout.pick("margin"):
        rows = [[], *([None, *row] for row in rows)]
    merged = list(_merged(rows))
    rows = [[None if cell in (ABOVE, LEFT) else cell for cell in row] for row in rows]
    ranges = [
        f"{column_to_letters(left)}{top + 1}:{column_to_letters(right)}{bottom + 1}"
        for top, bottom, left, right in merged
    ]
    return {
        "xlsx": lambda: workbook(*rows, merged=ranges, sheet="Sheet1"),
        "xls": lambda: xls(*rows, edit=lambda sheet: [sheet.merge(*area) for area in merged]),
        "ods": lambda: open_document(*rows, sheet="Sheet1"),
        "html": lambda: web_page(*(['"' if cell == "〃" else cell for cell in row] for row in rows)),
        "csv": lambda: csv_text(*rows).encode("utf-8-sig"),
        "tsv": lambda: csv_text(*rows, by="\t").encode("utf-16"),
    }[kind]()


def _merged(rows):
    cells = {(top, left): cell for top, row in enumerate(rows) for left, cell in enumerate(row)}
    for (top, left), cell in cells.items():
        bottom = top + (cells.get((top + 1, left)) is ABOVE)
        right = left
        while cells.get((top, right + 1)) is LEFT:
            right += 1
        if cell not in (ABOVE, LEFT) and (bottom, right) != (top, left):
            yield top, bottom, left, right


def _docx(rows):
    def cell(value):
        return {ABOVE: "^", LEFT: "LEFT", None: ""}.get(value, escape(str(value)))

    width = max(map(len, rows))
    blocks = (
        table([cell(content) for content in row + [None] * (width - len(row))]) if len(row) > 1 else p(*map(cell, row))
        for row in rows
    )
    body = "".join(blocks).replace("</w:tbl><w:tbl>", "")
    return document(body.replace(f"</w:tcPr>{p('LEFT')}", "<w:hMerge/></w:tcPr>"))


def xls(*rows, edit=lambda _sheet: None):
    """Return a binary Excel workbook. `edit` can change its sheet."""
    book = xlwt.Workbook()
    file = io.BytesIO()
    sheet = book.add_sheet("แผน", cell_overwrite_ok=True)
    for number, row in enumerate(rows):
        for column, value in enumerate(row):
            sheet.write(number, column, value)
    edit(sheet)
    book.save(file)
    return file.getvalue()
