"""Repairs the text behind the glyphs of a PDF from Typst, so that readers can search and copy Thai.

A *cluster* is a consonant with its vowel and tone marks. Typst maps each glyph to the first cluster in which it
occurred, and corrects that with `ActualText` spans, which Firefox ignores. It also draws a raised or lowered mark apart
from its consonant and gives both the cluster's text, which other readers then repeat.

The repair gives each pair of glyph and text a character code of its own, and draws each cluster inside one span.
No glyph moves. The patterns below match only what Typst writes, because a general parser takes seconds for a book.

Some faults remain. PDFium occasionally drops a space, and it repeated a syllable in one of 728 test words. pypdf
returns a zero-width space beside ำ or a stacked tone mark. Stored documents keep their bytes and are not repaired.
"""

from __future__ import annotations

import io
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, partial
from typing import Any, Final, NamedTuple

from pypdf import PdfWriter

from saanphaen.workflows.plans.documents.rendering.character_codes import CharacterCodes

_SARA_AM: Final = "ำ"  # drawn as a ring above the consonant and the glyph of า
_NO_TEXT: Final = "\u200b"  # Readers skip a zero-width space, but show an empty text as a control character.
_THAI_CLUSTER: Final = re.compile(r"[^\u0e31\u0e33-\u0e3a\u0e47-\u0e4e][\u0e31\u0e33-\u0e3a\u0e47-\u0e4e]+")
_START_OF_TEXT: Final = b"\nBT"
_END_OF_TEXT: Final = b"\nET"
_END_OF_SPAN: Final = b"EMC\n"
_PER_EM: Final = 1000

# A literal string may hold balanced parentheses without escapes.
_LITERAL: Final = rb"\((?:[^\\()]++|\\.|" * 4 + rb"\(\)" + rb")*+\)" * 4
_STRING: Final = rb"(?:%b|<[0-9A-F]*>)" % _LITERAL
# Matches the PDF operators that draw one run of glyphs: `/f0 11 Tf 1 0 0 -1 72 90 Tm[<0041>-20<0042>]TJ`. They set the
# font, its size and the position. A span around them may give the text that a reader copies ("ActualText").
_GLYPH_RUN: Final = re.compile(
    rb"/(?:Span<</ActualText(?P<text>%b)>>BDC(?P<mode> \d Tr)/)?" % _STRING
    + rb"(?P<position>(?P<font>f\d+) (?P<size>\S+) Tf 1 0 0 -1 (?P<x>\S+) (?P<y>\S+) Tm)"
    + rb"(?P<glyphs>%b|\[(?:%b|[-\d. ]++)*+\])T[jJ](?(text)\s*EMC)" % (_STRING, _STRING)
)
_STRING_OR_NUMBER: Final = re.compile(rb"(%b)|([-\d.]+)" % _STRING)
_ESCAPE: Final = re.compile(rb"\\([0-7]{3}|.)")
_ESCAPED: Final = {b"n": b"\n", b"r": b"\r", b"t": b"\t", b"b": b"\b", b"f": b"\f"} | {
    b"%03o" % byte: bytes([byte]) for byte in range(256)
}
_TRANSFORM: Final = re.compile(rb"q((?: [-\d.]+){6}) cm")


class _Glyph(NamedTuple):
    id: int
    kerning: float  # thousandths of an em by which the glyph is moved to the left


class _Cluster(NamedTuple):
    text: str
    glyphs: Sequence[_Glyph]


@dataclass(frozen=True, slots=True)
class _RepairedRun:
    """The operators that replace a run of glyphs in one font."""

    operators: bytes
    detached: Sequence[_Glyph]  # the run's first glyphs, if they belong to the previous run's last cluster
    open_text: str  # the text of the run's last cluster, if the next run may continue it
    lacks_vowel: bool  # whether that cluster still needs the glyph of า
    width: float
    unplaced_marks: str  # characters of that cluster whose glyphs follow in the next run


def with_searchable_text(pdf: bytes, information: Mapping[str, str]) -> bytes:
    """Return a PDF from Typst in which every reader finds the typed text, with more document `information`."""
    writer = PdfWriter(clone_from=io.BytesIO(pdf), keep_initial_header=True)
    fonts: dict[int, _FontRepair] = {}
    repairs: dict[tuple[object, ...], _StreamRepair] = {}
    visited: set[int] = set()
    for page in writer.pages:
        for stream, resources in _streams(page["/Contents"], page["/Resources"], visited):
            by_name = {}
            for name, reference in resources.get("/Font", {}).items():
                if reference.idnum not in fonts and CharacterCodes.can_recode(reference.get_object()):
                    fonts[reference.idnum] = _FontRepair(CharacterCodes(reference.get_object()))
                if reference.idnum in fonts:
                    by_name[name[1:].encode()] = fonts[reference.idnum]
            if by_name:
                repair = repairs.setdefault(tuple(by_name.items()), _StreamRepair(by_name))
                stream.set_data(repair.apply(stream.get_data()))
                stream.decoded_self = None  # pypdf would keep ten times the file's size until a full collection
    for font in fonts.values():
        font.codes.store()
    writer.add_metadata(dict(information))
    output = io.BytesIO()
    writer.write(output)
    return output.getvalue()


def _streams(stream: Any, resources: Any, visited: set[int]) -> Iterator[tuple[Any, Any]]:
    """Yield a content stream and the drawings inside it, such as charts, each once and with its resources."""
    if id(stream) in visited:
        return
    visited.add(id(stream))
    yield stream, resources
    for reference in resources.get("/XObject", {}).values():
        drawing = reference.get_object()
        if "/Resources" in drawing:
            yield from _streams(drawing, drawing["/Resources"], visited)


class _StreamRepair:
    """Repairs content streams that give their fonts the same names.

    Typst draws each word as a text object of its own, so each distinct text object is repaired once. Only objects that
    share a cluster are repaired together every time, because the result depends on their positions.
    """

    def __init__(self, fonts: Mapping[bytes, _FontRepair]) -> None:
        self._continues = cache(partial(_may_continue_cluster, fonts=fonts))
        self._repair = partial(_repair_runs, fonts=fonts)
        self._repair_once = cache(self._repair)

    def apply(self, content: bytes) -> bytes:
        """Return the repaired stream."""
        repaired: list[bytes] = []
        later: list[bytes] = []  # the objects that continue the current one, last first
        for piece in reversed(content.split(_END_OF_TEXT)):
            before, start, text_object = piece.rpartition(_START_OF_TEXT)
            if self._continues(text_object):
                later.append(piece)
            elif later:
                repaired.append(self._repair(_END_OF_TEXT.join([piece, *reversed(later)])))
                later.clear()
            else:
                repaired.append(before + start + self._repair_once(text_object))
        if later:
            repaired.append(self._repair(_END_OF_TEXT.join(reversed(later))))
        return _END_OF_TEXT.join(reversed(repaired))


def _may_continue_cluster(text_object: bytes, fonts: Mapping[bytes, _FontRepair]) -> bool:
    """Return whether a text object begins with a mark or a part of ำ, or has no run that would end a cluster."""
    for run in _GLYPH_RUN.finditer(text_object):
        if font := fonts.get(run["font"]):
            text, glyphs = font.clusters_of(run["text"], run["glyphs"])[0]
            is_partial = text.endswith(_SARA_AM) and font.count_spacing(glyphs) <= 1
            return is_partial or not font.codes.width_of(glyphs[0].id)
    return True


def _repair_runs(content: bytes, fonts: Mapping[bytes, _FontRepair]) -> bytes:
    """Return a part of a content stream in which every run of glyphs in one of `fonts` is repaired."""
    parts: list[bytes] = []
    copied_until = 0
    open_text = ""
    lacks_vowel = False
    unplaced_marks = ""
    last_cluster: tuple[int, re.Match[bytes], float] | None = None  # its place in `parts`, its run and where it ends
    runs = [(fonts[run["font"]], run) for run in _GLYPH_RUN.finditer(content) if run["font"] in fonts]
    label_texts = _label_texts(runs)
    for font, run in runs:
        repaired = font.repair(run, label_texts.get(run, ""), open_text, lacks_vowel=lacks_vowel)
        if repaired.detached and last_cluster:
            index, base, width = last_cluster
            marks = font.draw_beside(base, width, run, repaired.detached, unplaced_marks)
            parts[index] = parts[index].removesuffix(_END_OF_SPAN) + marks + _END_OF_SPAN
        parts += (content[copied_until : run.start()], run["mode"] or b"", b"/", run["position"], repaired.operators)
        copied_until = run.end()
        open_text = repaired.open_text
        lacks_vowel = repaired.lacks_vowel
        unplaced_marks = repaired.unplaced_marks
        if repaired.operators.endswith(_END_OF_SPAN):
            last_cluster = (len(parts) - 1, run, repaired.width)
    return b"".join([*parts, content[copied_until:]])


def _label_texts(runs: Sequence[tuple[_FontRepair, re.Match[bytes]]]) -> dict[re.Match[bytes], str]:
    """Return the cluster text for each run of a label that carries no text of its own.

    The labels of charts and maps are drawn glyph by glyph, and only the last glyph of a cluster has its text.
    """
    texts = {}
    cluster_text = ""
    for font, run in reversed(runs):
        clusters = font.clusters_of(run["text"], run["glyphs"])
        text, glyphs = clusters[0]
        if len(clusters) > 1 or len(glyphs) > 1:
            is_mark = not font.codes.width_of(glyphs[0].id)
            cluster_text = text if is_mark and _THAI_CLUSTER.fullmatch(text) else ""
        elif cluster_text:
            texts[run] = cluster_text
            if font.codes.width_of(glyphs[0].id):
                cluster_text = ""
        elif _THAI_CLUSTER.fullmatch(text) and (text.endswith(_SARA_AM) or not font.codes.width_of(glyphs[0].id)):
            cluster_text = text
    return texts


class _FontRepair:
    """Rewrites the runs of one font. A document repeats its syllables, so each distinct run is rewritten once."""

    def __init__(self, codes: CharacterCodes) -> None:
        self.codes = codes
        self._repaired: dict[tuple[object, ...], _RepairedRun] = {}
        self._clusters: dict[tuple[bytes | None, bytes], Sequence[_Cluster]] = {}

    def clusters_of(self, span_text: bytes | None, operand: bytes) -> Sequence[_Cluster]:
        """Return the clusters of a run: one if the run is inside a span, and otherwise one for each glyph."""
        key = (span_text, operand)
        if key not in self._clusters:
            glyphs = list(_glyphs_of(operand))
            if span_text:
                clusters = [_Cluster(_without_word_breaks(_text_of(span_text)), glyphs)]
            else:
                clusters = [_Cluster(_without_word_breaks(self.codes.text_of(glyph.id)), [glyph]) for glyph in glyphs]
            self._clusters[key] = clusters
        return self._clusters[key]

    def repair(self, run: re.Match[bytes], label_text: str, open_text: str, *, lacks_vowel: bool) -> _RepairedRun:
        """Return the replacement of a run that follows a cluster with the text `open_text`."""
        key = (run.group("text", "glyphs", "size"), label_text, open_text, lacks_vowel)
        if key not in self._repaired:
            self._repaired[key] = self._rewrite(run, label_text, open_text, lacks_vowel=lacks_vowel)
        return self._repaired[key]

    def draw_beside(
        self, base: re.Match[bytes], width: float, run: re.Match[bytes], marks: Sequence[_Glyph], text: str
    ) -> bytes:
        """Return operators that draw the first glyphs of `run` at their place, from within the earlier run `base`."""
        x, y = _origin_seen_from(base, run)
        scale = float(run["size"]) / _PER_EM
        shortfall = float(base["x"]) - x + (width - self._advance(marks)) * scale
        position = b"/%b %b Tf 1 0 0 -1 %.5f %.5f Tm" % (run["font"], run["size"], x, y)
        texts = [_SARA_AM if self.codes.width_of(glyph.id) else _NO_TEXT for glyph in marks]
        texts[0] = _without_word_breaks(text + texts[0])
        return position + self._draw_to_end(marks, texts, shortfall)

    def _rewrite(self, run: re.Match[bytes], label_text: str, open_text: str, *, lacks_vowel: bool) -> _RepairedRun:
        """Build the replacement of a run. `repair` caches the result."""
        clusters = list(self.clusters_of(run["text"], run["glyphs"]))
        glyphs = [glyph for cluster in clusters for glyph in cluster.glyphs]
        if label_text:
            clusters = [_Cluster(label_text, glyphs)]
        detached: Sequence[_Glyph] = ()
        operators = b""
        if clusters[0].text == open_text and (lacks_vowel or not self.codes.width_of(glyphs[0].id)):
            detached = clusters.pop(0).glyphs
            lacks_vowel = lacks_vowel and not self.count_spacing(detached)
            operators = b"[%g]TJ\n" % -self._advance(detached) if clusters else b"\n"
        width = self._advance(glyphs)
        unplaced_marks = ""
        if clusters and label_text:
            # Firefox takes a consonant whose text includes a mark for a glyph without width.
            unplaced_marks = label_text[1:].removesuffix(_SARA_AM)
            operators = _span(label_text, self._draw(glyphs, [label_text[0]]))
        elif clusters:
            operators += b"".join(self._draw_clusters(clusters, float(run["size"])))
        if clusters:
            last = clusters[-1]
            open_text = last.text if _THAI_CLUSTER.fullmatch(last.text) else ""
            lacks_vowel = open_text.endswith(_SARA_AM) and self.count_spacing(last.glyphs) == 1
            width += sum(glyph.kerning for glyph in last.glyphs[1:])
        return _RepairedRun(operators, detached, open_text, lacks_vowel, width, unplaced_marks)

    def _draw_clusters(self, clusters: Sequence[_Cluster], size: float) -> Iterator[bytes]:
        """Yield one operator for each row of plain characters, and one span for each other cluster."""
        glyphs: list[_Glyph] = []
        texts: list[str] = []
        for cluster in clusters:
            if len(cluster.glyphs) == 1 and not _THAI_CLUSTER.fullmatch(cluster.text):
                glyphs += cluster.glyphs
                texts.append(cluster.text)
                continue
            yield self._draw(glyphs, texts)
            glyphs.clear()
            texts.clear()
            shortfall = sum(glyph.kerning for glyph in cluster.glyphs[1:]) * size / _PER_EM
            yield _span(cluster.text, self._draw_to_end(cluster.glyphs, self._share_text(cluster), shortfall))
        yield self._draw(glyphs, texts)

    def _share_text(self, cluster: _Cluster) -> list[str]:
        """Divide a cluster's characters among its glyphs, in order. Glyphs that are left over get no text."""
        text, glyphs = cluster
        if text.endswith(_SARA_AM) and len(glyphs) > 1 and self.codes.width_of(glyphs[-1].id):
            return [*self._share_text(_Cluster(text[:-1], glyphs[:-1])), _SARA_AM]
        text = text.removesuffix(_SARA_AM)  # its glyph follows in another run
        last = len(glyphs) - 1
        shares = [text[index : index + 1] for index in range(last)]
        shares.append(text[last:])
        return [share or _NO_TEXT for share in shares]

    def _draw_to_end(self, glyphs: Sequence[_Glyph], texts: Sequence[str], shortfall: float) -> bytes:
        """Draw the end of a cluster whose last mark is `shortfall` points before the end of its consonant.

        Poppler would take that gap for a space, so the mark gets it as character spacing.
        """
        if round(shortfall) <= 0:
            return self._draw(glyphs, texts)
        last = self._draw(glyphs[-1:], texts[-1:])
        return b"%b %.3f Tc%b0 Tc\n" % (self._draw(glyphs[:-1], texts[:-1]), shortfall, last)

    def _draw(self, glyphs: Sequence[_Glyph], texts: Sequence[str]) -> bytes:
        operands = []
        for glyph, text in zip(glyphs, texts, strict=True):
            if glyph.kerning:
                operands.append(b"%.3f" % glyph.kerning)
            operands.append(b"<%04X>" % self.codes.code_for(glyph.id, text))
        return b"[%b]TJ\n" % b"".join(operands).replace(b"><", b"").replace(b".000", b"") if glyphs else b""

    def _advance(self, glyphs: Sequence[_Glyph]) -> float:
        """Return how far the glyphs move the text position, in thousandths of an em."""
        return sum(self.codes.width_of(glyph.id) - glyph.kerning for glyph in glyphs)

    def count_spacing(self, glyphs: Sequence[_Glyph]) -> int:
        """Count the glyphs that have a width, as opposed to marks above or below a consonant."""
        return sum(self.codes.width_of(glyph.id) > 0 for glyph in glyphs)


def _span(text: str, operators: bytes) -> bytes:
    encoded = text.encode("utf-16-be").hex().upper().encode()
    return b"/Span<</ActualText<FEFF%b>>>BDC%b%b" % (encoded, operators, _END_OF_SPAN)


def _origin_seen_from(base: re.Match[bytes], run: re.Match[bytes]) -> tuple[float, float]:
    """Return where `run` starts, in the coordinates of `base`. Parts of one cluster share rotation and scale."""
    a, b, c, d, base_x, base_y = _transform_of(base)
    *_, run_x, run_y = _transform_of(run)
    dx = run_x - base_x
    dy = run_y - base_y
    determinant = a * d - b * c or 1
    return float(run["x"]) + (dx * d - dy * c) / determinant, float(run["y"]) + (dy * a - dx * b) / determinant


def _transform_of(run: re.Match[bytes]) -> list[float]:
    """Return the matrix of a run's text object. Typst saves the graphics state and sets the matrix anew for each."""
    content = run.string
    text_object = content.rfind(_START_OF_TEXT, 0, run.start())
    transform = _TRANSFORM.match(content, content.rfind(b"q", 0, text_object))
    return [float(number) for number in transform[1].split()] if transform else [1, 0, 0, 1, 0, 0]


def _glyphs_of(operand: bytes) -> Iterator[_Glyph]:
    kerning = 0.0
    for string, number in _STRING_OR_NUMBER.findall(operand):
        if number:
            kerning += float(number)
            continue
        codes = _bytes_of(string)
        for high, low in zip(codes[::2], codes[1::2], strict=True):
            yield _Glyph(high << 8 | low, kerning)
            kerning = 0.0


def _bytes_of(string: bytes) -> bytes:
    if string.startswith(b"<"):
        return bytes.fromhex(string[1:-1].decode())
    return _ESCAPE.sub(lambda escape: _ESCAPED.get(escape[1], escape[1]), string[1:-1])


def _text_of(string: bytes) -> str:
    encoded = _bytes_of(string)
    return encoded.decode("utf-16" if encoded.startswith(b"\xfe\xff") else "latin-1")


def _without_word_breaks(text: str) -> str:
    """Drop the invisible characters that guide line breaking, because a search for a phrase would stop at them."""
    return text.replace("\u200b", "").replace("\u2060", "") or _NO_TEXT
