"""An invented chapter as a planner writes it in Word: a map, nested lists, footnotes and a wide merged table."""

from __future__ import annotations

import io

from PIL import Image, ImageDraw

from tests.support.files.word_files import BOLD, document, p, r
from tests.support.imports.list_files import rewritten

CENTRED = '<w:jc w:val="center"/>'
RIGHT = '<w:jc w:val="right"/>'
RAISED = '<w:vertAlign w:val="superscript"/>'
LOWERED = '<w:vertAlign w:val="subscript"/>'
LINK = "https://example.org/water"
WIDTHS = (600, 3400, 1350, 1350, 1350, 1350, 1350, 1450, 1750)
_DOWN = "<w:vMerge/>"
_START = '<w:vMerge w:val="restart"/>'


def map_png() -> bytes:
    """Return a map of three districts and a river, 900 by 600 pixels."""
    image = Image.new("RGB", (900, 600), "white")
    file = io.BytesIO()
    draw = ImageDraw.Draw(image)
    draw.polygon([(90, 120), (380, 30), (470, 280), (160, 380)], "#b7d7a8", "black")
    draw.polygon([(380, 30), (800, 110), (830, 390), (470, 280)], "#ffe599", "black")
    draw.polygon([(160, 380), (470, 280), (830, 390), (520, 570)], "#f9cb9c", "black")
    draw.line([(300, 60), (340, 240), (520, 380), (500, 555)], "#3d85c6", 8)
    image.save(file, "PNG")
    return file.getvalue()


def picture(key: str, *, alt: str = "", crop: str = "", turn: str = "", placed: str = "inline") -> str:
    """Return a run with an image of 12 by 8 cm."""
    size = 'cx="4320000" cy="2880000"'
    return (
        f'<w:r><w:drawing><wp:{placed}><wp:extent {size}/><wp:docPr id="1" name="Picture" descr="{alt}"/><a:graphic>'
        '<a:graphicData uri="http://schemas.openxmlformats.org/drawingml/2006/picture"><pic:pic>'
        '<pic:nvPicPr><pic:cNvPr id="1" name="Picture"/><pic:cNvPicPr/></pic:nvPicPr>'
        f'<pic:blipFill><a:blip r:embed="{key}"/><a:srcRect {crop}/><a:stretch><a:fillRect/></a:stretch></pic:blipFill>'
        f'<pic:spPr><a:xfrm {turn}><a:off x="0" y="0"/><a:ext {size}/></a:xfrm><a:prstGeom prst="rect"/></pic:spPr>'
        f"</pic:pic></a:graphicData></a:graphic></wp:{placed}></w:drawing></w:r>"
    )


def item(text: str, key: int, level: int = 0) -> str:
    """Return an item of one of the lists in `NUMBERING`."""
    return p(text, said=f'<w:numPr><w:ilvl w:val="{level}"/><w:numId w:val="{key}"/></w:numPr>')


def section(*, landscape: bool) -> str:
    """Return the properties that end an A4 section."""
    size = 'w:w="16838" w:h="11906" w:orient="landscape"' if landscape else 'w:w="11906" w:h="16838"'
    return f'<w:sectPr><w:pgSz {size}/><w:pgMar w:top="1440" w:right="1440" w:bottom="1440" w:left="1440"/></w:sectPr>'


def _list(key: int, *levels: tuple[str, str], start: int = 1) -> str:
    level_elements = (
        f'<w:lvl w:ilvl="{at}"><w:start w:val="{start}"/><w:numFmt w:val="{way}"/><w:lvlText w:val="{text}"/>'
        f'<w:pPr><w:ind w:left="{500 * (at + 1)}" w:hanging="500"/></w:pPr></w:lvl>'
        for at, (way, text) in enumerate(levels)
    )
    return f'<w:abstractNum w:abstractNumId="{key}">{"".join(level_elements)}</w:abstractNum>'


NUMBERING = (
    _list(1, ("thaiNumbers", "%1."), ("thaiNumbers", "%1.%2"), ("thaiLetters", "(%3)"))
    + _list(2, ("bullet", "•"), ("bullet", "-"))
    + _list(3, ("decimal", "%1)"), start=4)
    + "".join(f'<w:num w:numId="{key}"><w:abstractNumId w:val="{key}"/></w:num>' for key in (1, 2, 3))
)


def _cell(content: str, properties: str = "", span: int = 1) -> str:
    content = content if content.startswith("<") else p(content, said=RIGHT if "," in content else "")
    return f'<w:tc><w:tcPr><w:gridSpan w:val="{span}"/>{properties}</w:tcPr>{content}</w:tc>'


def _budget_table() -> str:
    def head(text: str, properties: str = "", span: int = 1) -> str:
        return _cell(p(r(text, BOLD), said=CENTRED), properties, span)

    down = _cell("", _DOWN)
    header = "<w:trPr><w:tblHeader/></w:trPr>"
    weirs = p("ก่อสร้างฝายชะลอน้ำ") + item("สำรวจและออกแบบ", 2) + item("ก่อสร้าง 12 แห่ง", 2)
    rows = (
        (
            header,
            head("ที่", _START),
            head("โครงการ", _START),
            head("งบประมาณ (บาท)", span=5),
            head("รวม", _START),
            head("หน่วยงาน", _START),
        ),
        (header, down, down, *(head(str(year)) for year in range(2571, 2576)), down, down),
        (*map(_cell, ("1", weirs, *["1,200,000"] * 5, "6,000,000")), _cell("โครงการชลประทานจังหวัด", _START)),
        (
            _cell("2"),
            _cell("ขุดลอกอ่างเก็บน้ำ"),
            _cell("5,000,000", span=2),
            *map(_cell, ("400,000", "-", "-", "5,400,000")),
            down,
        ),
        tuple(map(_cell, ("3", "ระบบน้ำหยดในแปลงเกษตร", *["300,000"] * 5, "1,500,000", "สำนักงานเกษตรจังหวัด"))),
        (head("รวมทั้งสิ้น", span=7), _cell("12,900,000"), _cell("")),
    )
    sides = ("top", "left", "bottom", "right", "insideH", "insideV")
    borders = "".join(f'<w:{side} w:val="single" w:sz="4"/>' for side in sides)
    grid = "".join(f'<w:gridCol w:w="{width}"/>' for width in WIDTHS)
    return (
        f'<w:tbl><w:tblPr><w:tblW w:w="{sum(WIDTHS)}" w:type="dxa"/><w:tblBorders>{borders}</w:tblBorders></w:tblPr>'
        f"<w:tblGrid>{grid}</w:tblGrid>{''.join('<w:tr>' + ''.join(row) + '</w:tr>' for row in rows)}</w:tbl>"
    )


def thai_chapter() -> bytes:
    """Return the chapter as a file that Word and LibreOffice open."""
    footnote, endnote = (
        f'<w:r><w:rPr>{RAISED}</w:rPr><w:{name}Reference w:id="2"/></w:r>' for name in ("footnote", "endnote")
    )
    file = document(
        p("บทที่ ๑ การบริหารจัดการน้ำ", style=1),
        p(
            "จังหวัดมีพื้นที่ 12,534 กม.",
            r("2", RAISED),
            " ส่วนใหญ่อยู่",
            r("นอกเขตชลประทาน", BOLD),
            footnote,
            " และมีฝุ่น PM",
            r("2.5", LOWERED),
            " สูงในฤดูแล้ง ดูข้อมูลได้ที่",
            f'<w:hyperlink r:id="link">{r("คลังข้อมูลน้ำ")}</w:hyperlink>',
        ),
        p(picture("map.png", alt="แผนที่สามอำเภอและลำน้ำสายหลัก"), said=CENTRED),
        p("ภาพที่ ๒ แผนที่ลุ่มน้ำของจังหวัด", said=CENTRED),
        p("ที่มา: สำนักงานจังหวัด", said=CENTRED),
        item("เพิ่มแหล่งน้ำต้นทุน", 1),
        item("พื้นที่ต้นน้ำ", 1, 1),
        item("ฟื้นฟูป่า", 1, 2),
        item("สร้างฝาย", 1, 2),
        item("พื้นที่ราบ", 1, 1),
        p("ทั้งนี้ ให้เริ่มจาก", r("ตำบลที่แล้งซ้ำซาก", '<w:u w:val="single"/>'), endnote),
        item("ใช้น้ำอย่างประหยัด", 1),
        p("งบประมาณของแต่ละโครงการเป็นดังนี้", said=section(landscape=False)),
        p("ตารางที่ ", f'<w:fldSimple w:instr=" SEQ Table ">{r("3")}</w:fldSimple>', " โครงการและงบประมาณด้านน้ำ"),
        _budget_table(),
        p("ที่มา: โครงการชลประทานจังหวัด", said=section(landscape=True)),
        p("ขั้นตอนที่ยังต้องดำเนินการ"),
        item("รับฟังความคิดเห็น", 3),
        item("เสนอขอรับงบประมาณ", 3),
        section(landscape=False),
        related={"map.png": map_png(), "link": LINK},
        numbering=NUMBERING,
        footnotes=_notes("footnote", "ข้อมูล ณ วันที่ 30 กันยายน 2569"),
        endnotes=_notes("endnote", "ประสบภัยแล้งสามปีติดต่อกัน"),
    )
    return rewritten(file, (b"<w:t>", b'<w:t xml:space="preserve">'))


def _notes(name: str, text: str) -> str:
    rules = (
        f'<w:{name} w:type="{kind}" w:id="{at}"><w:p><w:r><w:{kind}/></w:r></w:p></w:{name}>'
        for at, kind in enumerate(("separator", "continuationSeparator"))
    )
    return "".join(rules) + f'<w:{name} w:id="2">{p(f"<w:r><w:{name}Ref/></w:r>", " " + text)}</w:{name}>'
