"""A revision that could change what any PDF reader shows never counts as validation data."""

import io

import pytest
from pyhanko.pdf_utils import generic
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pypdf import PdfReader

from saanphaen.workflows.plans.seals.later_changes import later_changes
from saanphaen.workflows.plans.seals.office_key import OfficeKey
from tests.support.plans.seal_checks import countersigned, timestamped, with_validation_data
from tests.web.plans.seals.conftest import NOW

DRAWING = b"0 0 500 800 re f"


@pytest.fixture(scope="module")
def pdf(sealed_with):
    return sealed_with(OfficeKey.generate("Nan", NOW))


def serialised(value):
    output = io.BytesIO()
    value.write_to_stream(output)
    return output.getvalue()


def stream(data, entries=b""):
    return b"<<%b/Length %d>>\nstream\n%b\nendstream" % (entries, len(data), data)


def revised(pdf, number, body, *, row=b"00000 n", compressed=False):
    """Append a revision with one object, and a cross-reference table or stream."""
    trailer = PdfReader(io.BytesIO(pdf)).trailer
    links = b"/Size 9002/Prev %b" % pdf.split()[-2]
    links += b"".join(b"%b %b" % (key.encode(), serialised(trailer.raw_get(key))) for key in ("/Root", "/Info"))
    if compressed:
        index = b"%d 0 " % number
        start = pdf + b"9000 0 obj\n%b\nendobj\n" % stream(index + body, b"/Type/ObjStm/N 1/First %d" % len(index))
        rows = b"\2%b\0\1%b\0" % ((9000).to_bytes(4), len(pdf).to_bytes(4))
        entries = b"/Type/XRef/W[1 4 1]/Index[%d 1 9000 1]%b" % (number, links)
        table = b"9001 0 obj\n%b\nendobj" % stream(rows, entries)
    else:
        start = pdf + (body and b"%d %d obj\n%b\nendobj\n" % (number, int(row[:5]), body))
        table = b"xref\n0 1\n0000000000 65535 f \n%d 1\n%010d %b \ntrailer\n<<%b>>" % (number, len(pdf), row, links)
    return start + table + b"\nstartxref\n%d\n%%%%EOF\n" % len(start)


@pytest.fixture(scope="module")
def revisions(pdf):
    base = with_validation_data(pdf)
    page = PdfReader(io.BytesIO(base)).pages[0]
    number = page.indirect_reference.idnum
    contents = page.raw_get("/Contents").idnum
    same_page = serialised(page)
    repeated_key = same_page[:-2] + b"/Contents []>>"
    drawing = b"%d 0 obj\n%b\nendobj\n" % (contents, stream(DRAWING))
    return {
        "table": revised(base, number, same_page),
        "stream": revised(base, number, same_page, compressed=True),
        "deleted contents": deleted(base, contents),
        "deleted object stream": deleted(revised(base, number, same_page, compressed=True), 9000),
        "deleted number": deleted(revised(base, 9000, b"16"), 9000),
        "new generation": revised(base, contents, stream(DRAWING), row=b"00001 n"),
        "repeated key": revised(base, number, repeated_key),
        "compressed repeated key": revised(base, number, repeated_key, compressed=True),
        "text for a name": revised(base, number, same_page.replace(b"/Type /Page", b"/Type (/Page)")),
        "unlisted object": revised(base, number, same_page + b"\nendobj\n" + drawing.removesuffix(b"endobj\n")),
        "object in a stream": revised(base, 9000, stream(drawing)),
        "small size": revised(base, number, same_page).replace(b"/Size 9002", b"/Size 0002"),
        "no table": base + drawing + b"startxref\n%b\n%%%%EOF\n" % base.split()[-2],
    }


def test_only_well_formed_revisions_are_accepted(pdf, revisions):
    accepted = [name for name, body in revisions.items() if later_changes(body, len(pdf)) != "other"]

    assert accepted == ["table", "stream"]


def deleted(pdf, number):
    return revised(pdf, number, b"", row=b"00001 f")


def test_a_countersigned_file_may_delete_only_unused_objects(pdf):
    page = PdfReader(io.BytesIO(pdf)).pages[0]
    number = page.indirect_reference.idnum
    contents = page.raw_get("/Contents").idnum
    copied = revised(pdf, 9000, serialised(page["/Contents"]))
    moved = revised(copied, number, serialised(page).replace(b"/Contents %d 0 R" % contents, b"/Contents 9000 0 R"))

    assert later_changes(countersigned(deleted(moved, contents)), len(pdf)) == "signature"
    assert later_changes(countersigned(deleted(moved, 9000)), len(pdf)) == "other"


def retitle(writer):
    writer.document_meta.title = "Cancelled"
    writer.update_root()


def reword_seal(writer):
    seal = writer.root["/Perms"]["/DocMDP"]
    seal["/Reason"] = generic.TextStringObject("Cancelled")
    writer.update_container(seal)


def draw_outside_widget(writer):
    widget = writer.root["/AcroForm"]["/Fields"][0]
    picture = writer.add_object(generic.StreamObject(stream_data=DRAWING))
    widget["/AP"] = generic.DictionaryObject({generic.NameObject("/N"): picture})
    writer.update_container(widget)


def edited(pdf, edit):
    writer = IncrementalPdfFileWriter(io.BytesIO(pdf))
    edit(writer)
    output = io.BytesIO()
    writer.write(output)
    return output.getvalue()


@pytest.mark.parametrize(
    ("edit", "change"), [(retitle, "other"), (reword_seal, "other"), (draw_outside_widget, "appearance")]
)
def test_a_timestamp_does_not_hide_an_earlier_change(pdf, edit, change):
    assert later_changes(timestamped(edited(pdf, edit)), len(pdf)) == change
