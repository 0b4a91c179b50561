"""An office document may name a local template or a chart's local workbook, but loads nothing from elsewhere."""

import io

import pytest

from saanphaen.web.core.http.uploads import describe_file_refusal
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.kinds import DOCX
from saanphaen.workflows.core.files.limits import Limits
from saanphaen.workflows.core.files.type_detection import check_document
from tests.support.files import hostile_files as made

CHART = "http://schemas.openxmlformats.org/drawingml/2006/chart"
NEWER_CHART = "http://schemas.microsoft.com/office/drawing/2014/chartex"
WORKBOOK = r"file:///C:\งบ\2570.xlsx"
UPDATING_OFF = "<c:externalData r:id='r1'><c:autoUpdate val='0'/></c:externalData>"
LOCAL_FOLDERS = [
    "",
    "file:///C:\\Documents%20and%20Settings\\สมศรี\\Application%20Data\\",
    "file:///d:/%E0%B9%81%E0%B8%9C%E0%B8%99/",
    "FILE:///C%3A%5C",
    "Z:\\แผน 100%\\",
    *("file:/C:/", "file:C:\\", "file://C:\\"),
    *("งบ ½ ", "แผน\uff1a2570 ", "¥100 ", "C:\\a\\Plan\uff1a2570\\½\\"),
]
OTHER_FOLDERS = [
    *("https://example.org/", "http:example.org/", "HTTP://example.org/C:/", "mhtml:file:///C:/", "ms-word:ofe|u|"),
    *("\\\\host\\share\\", "//host/share/", "/\\host\\", " \\\\host\\", "\\\\?\\UNC\\host\\", "\\\\host@SSL\\C:\\"),
    *("file://host/share/", "file://host/C:/", "file:////host/", "file:///\\\\host\\share\\", "file:host/"),
    *("%5C%5Chost%5C", "%255c%255chost%255c", "%2F%2Fhost%2F", "file:///%5C%5Chost%5C", "https%3A%2F%2Fhost%2F"),
    *("%u005c%u005chost%u005c", "%c0%af%c0%afhost%c0%af", "_x005C__x005C_host_x005C_", "%" + "25" * 9 + "5Chost"),
    *("\uff3c\uff3chost\uff3c", "¥¥host¥", "ht&#9;tp://host/", "C:\\a%00", "C:\\a!http://host/", "x://host/"),
    *("file://C:/", "file://C:80/", "file://C:\\a@host/", "file://CC:\\", "\u2215\u2215host\u2215"),
    *("http\uff1a\uff0f\uff0fhost\uff0f", "C:\\a!http\uff1a//host/", "\uff055C\uff055Chost"),
    *("..\\", "templates/", "/Users/a/", "\\??\\UNC\\host\\", "C:"),
]


def chart(target=WORKBOOK, data=UPDATING_OFF, *, namespace=CHART, part="word/charts/chart1.xml", order=1):
    folder, _, name = part.rpartition("/")
    parts = [
        (part, f"<c:chartSpace xmlns:c='{namespace}' xmlns:r='{made.RELATIONSHIPS}'>{data}</c:chartSpace>".encode()),
        (f"{folder}/_rels/{name}.rels", made.external_relationship("oleObject", target)),
    ]
    return made.office(dict(parts[::order]))


def check(document):
    return check_document(io.BytesIO(document), len(document), Limits())


def refusal(document):
    with pytest.raises(FileRefused) as refused:
        check(document)
    assert refused.value.facts["reason"] == "external"
    return refused.value


@pytest.mark.parametrize("folder", LOCAL_FOLDERS)
def test_a_bare_name_or_a_path_on_a_drive_is_accepted(folder):
    assert check(made.related("attachedTemplate", f"{folder}Normal.dotm")) == DOCX
    assert check(chart(f"{folder}งบประจำปี.xlsx")) == DOCX


@pytest.mark.parametrize("folder", OTHER_FOLDERS)
def test_every_other_place_is_refused(folder):
    assert refusal(made.related("attachedTemplate", f"{folder}a.dotm")).facts["found"] == "template"
    assert refusal(chart(f"{folder}a.xlsx")).facts["found"] == "chart"


@pytest.mark.parametrize(
    "options",
    [
        {"order": -1},
        {"target": "Book1"},
        {"target": r"C:\a.XLTX"},
        {"target": r"C:\a.xlsx. "},
        {"data": "<c:externalData r:id='r1'/>"},
        {"data": "<c:externalData r:id='r1'/>", "namespace": NEWER_CHART},
        {"data": UPDATING_OFF.replace("'0'", "'false'")},
        {"data": "<c:externalData r:id='r1' c:autoUpdate='0'/>", "namespace": NEWER_CHART},
    ],
)
def test_a_chart_that_does_not_update_itself_is_accepted(options):
    """The flag is an element in ISO/IEC 29500-1, 21.2.2.8, and an attribute in [MS-ODRAWXML], 2.24.3.24."""
    assert check(chart(**options)) == DOCX


@pytest.mark.parametrize(
    "options",
    [
        {"data": UPDATING_OFF.replace("'0'", "'1'")},
        {"data": UPDATING_OFF.replace(" val='0'", "")},  # The standard's default for `val` is true.
        {"data": "<c:externalData r:id='r1'><c:externalData/><c:autoUpdate/></c:externalData>"},
        {"data": UPDATING_OFF.replace("<c:autoUpdate", "<c:autoUpdate val='1'/><c:autoUpdate")},
        {"data": UPDATING_OFF.replace("r1", "r2")},
        {"data": UPDATING_OFF.replace("'0'", "'1'") + UPDATING_OFF},
        {"data": UPDATING_OFF + "<blip r:link='r1'/>"},
        {"data": "<c:externalData r:id='r1' c:autoUpdate='1'/>", "namespace": NEWER_CHART},
        *({"target": name} for name in (r"C:\a.hta", r"C:\a.hta.", "a.hta. ", ".hta", r"C:\a", "C:\\a.xlsx\\")),
        {"part": "word/header1.xml"},
    ],
)
def test_a_link_that_may_be_followed_on_opening_is_refused(options):
    refusal(chart(**options))


@pytest.mark.parametrize("name", ["word/charts/a_rels/_rels/chart1.xml.rels", "word/charts/achart1.xml.rels"])
def test_a_chart_does_not_vouch_for_the_links_of_another_part(name):
    decoy = f"<c:chartSpace xmlns:c='{CHART}' xmlns:r='{made.RELATIONSHIPS}'>{UPDATING_OFF}</c:chartSpace>"
    parts = {"word/charts/achart1.xml": decoy.encode(), name: made.external_relationship("oleObject", WORKBOOK)}

    assert refusal(made.office(parts)).facts["found"] == "object"


@pytest.mark.parametrize(
    ("kind", "target", "remedy"),
    [
        ("attachedTemplate", "https://example.org/a.dotm", "Document Template"),
        ("image", r"file:///C:\a.png", "Insert the picture again"),
        ("mailMergeSource", WORKBOOK, "Normal Word Document"),
        ("oleObject", WORKBOOK, "Delete the linked object"),
        ("frame", "//example.org/share", "Delete the linked object"),
        ("hyperlink", "javascript:alert(1)", "Remove the link"),
        ("hyperlink", "ms-msdt:/id PCWDiagnostic", "Remove the link"),
    ],
)
def test_the_message_names_what_was_found_and_its_remedy(kind, target, remedy):
    error = refusal(made.related(kind, target))

    message = describe_file_refusal(error, "แผน.docx")

    assert all(part in message for part in ("แผน.docx", target, remedy))
    assert target in str(error)
