"""Embeds data in a PDF as PDF/A-3 requires, and reads it back."""

from __future__ import annotations

import datetime as dt
import io
import re
import zlib
from typing import Any, Final

from pypdf import PdfReader, PdfWriter
from pypdf.generic import (
    ArrayObject,
    DecodedStreamObject,
    DictionaryObject,
    NameObject,
    NumberObject,
    PdfObject,
    StreamObject,
    TextStringObject,
)

from saanphaen.workflows.plans.seals.errors import DocumentTooLarge, DocumentUnreadable
from saanphaen.workflows.plans.seals.statement import EmbeddedData

MAX_DATA_BYTES: Final = 64 * 1024**2
_PDFA_PART_NUMBER: Final = re.compile(rb"(?<=<pdfaid:part>)2(?=</pdfaid:part>)")


def embed(pdf: bytes, data: EmbeddedData, now: dt.datetime) -> bytes:
    """Return the PDF with the data. PDF/A-2 becomes PDF/A-3, and any other file still claims no conformance."""
    if len(data.body) > MAX_DATA_BYTES:
        raise DocumentTooLarge(limit=MAX_DATA_BYTES)
    writer = PdfWriter(clone_from=io.BytesIO(pdf), keep_initial_header=True)
    add = writer._add_object  # noqa: SLF001 (pypdf has no public way to add an indirect object)
    catalog: Any = writer.root_object
    stream = add(_file_stream(data, now))
    name = TextStringObject(data.name)
    specification = add(
        _dictionary(
            Type=NameObject("/Filespec"),
            F=name,
            UF=name,
            Desc=TextStringObject(data.description),
            AFRelationship=NameObject("/Data"),
            EF=_dictionary(F=stream, UF=stream),
        )
    )
    catalog.update(_dictionary(AF=ArrayObject([specification])))
    catalog.setdefault(NameObject("/Names"), DictionaryObject())
    catalog["/Names"].update(_dictionary(EmbeddedFiles=_dictionary(Names=ArrayObject([name, specification]))))
    if "/Metadata" in catalog:
        metadata = catalog["/Metadata"]
        metadata.set_data(_PDFA_PART_NUMBER.sub(b"3", metadata.get_data()))
    output = io.BytesIO()
    writer.write(output)
    return output.getvalue()


def embedded_data(reader: PdfReader) -> EmbeddedData | None:
    """Return the data that `embed` put into a PDF.

    Raises:
        DocumentTooLarge: The data exceeds its limit.
        DocumentUnreadable: The PDF has further attachments.
    """
    catalog: Any = reader.root_object
    if "/AF" not in catalog:
        return None
    embedded_files = catalog["/Names"]["/EmbeddedFiles"]
    is_only_file = (
        len(catalog["/AF"]) == 1 and "/Kids" not in embedded_files and embedded_files["/Names"][1:] == catalog["/AF"]
    )
    annotations = (entry.get_object() for page in reader.pages for entry in page.annotations or ())
    if not is_only_file or any("/FS" in annotation for annotation in annotations):
        raise DocumentUnreadable
    specification = catalog["/AF"][0].get_object()
    stream = specification["/EF"]["/F"]
    compressed = StreamObject.get_data(stream)  # The base class returns the bytes without decoding them.
    body = zlib.decompressobj().decompress(compressed, MAX_DATA_BYTES + 1)
    if len(body) > MAX_DATA_BYTES:
        raise DocumentTooLarge(limit=MAX_DATA_BYTES)
    return EmbeddedData(
        name=str(specification["/UF"]),
        body=body,
        media_type=stream["/Subtype"].removeprefix("/"),
        description=str(specification["/Desc"]),
    )


def _file_stream(data: EmbeddedData, now: dt.datetime) -> StreamObject:
    modified = TextStringObject(f"D:{now.astimezone(dt.UTC):%Y%m%d%H%M%S}Z")
    stream = DecodedStreamObject()
    stream.set_data(data.body)
    stream.update(
        _dictionary(
            Type=NameObject("/EmbeddedFile"),
            Subtype=NameObject(f"/{data.media_type}"),
            Params=_dictionary(ModDate=modified, Size=NumberObject(len(data.body))),
        )
    )
    return stream.flate_encode()


def _dictionary(**entries: PdfObject) -> DictionaryObject:
    return DictionaryObject({NameObject(f"/{key}"): value for key, value in entries.items()})
