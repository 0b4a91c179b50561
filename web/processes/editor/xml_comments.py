"""Puts a diagram's XML comments back after a save from the canvas, whose library does not keep them."""

from __future__ import annotations

from collections.abc import Mapping

from lxml import etree

from saanphaen.web.processes.text.diagrams import diagrams_in


def with_stored_comments(files: Mapping[str, bytes], stored_files: Mapping[str, bytes]) -> dict[str, bytes]:
    """Return the submitted files, in which each diagram has the comments of its stored version."""
    commented = (name for name in diagrams_in(files) if b"<!--" in stored_files.get(name, b""))
    return {**files, **{name: _restore_comments(files[name], stored_files[name]) for name in commented}}


def _restore_comments(diagram: bytes, stored: bytes) -> bytes:
    """Place each comment before the element that it preceded, or else in its element. It goes when that is deleted."""
    parser = etree.XMLParser(resolve_entities=False, no_network=True, load_dtd=False, strip_cdata=False)
    try:
        root, stored_root = etree.fromstring(diagram, parser), etree.fromstring(stored, parser)
    except etree.XMLSyntaxError:  # Validation reports an unreadable file.
        return diagram
    elements = {element.get("id"): element for element in root.iterfind(".//*[@id]")}
    around = (*root.itersiblings(preceding=True), *root.itersiblings())
    kept = {comment.text for comment in (*around, *root.iter(etree.Comment))}
    above = list(stored_root.itersiblings(etree.Comment, preceding=True))
    for comment in (*reversed(above), *stored_root.itersiblings(etree.Comment)):
        if comment.text not in kept:
            root.addprevious(etree.Comment(comment.text))
    for comment in (comment for comment in stored_root.iter(etree.Comment) if comment.text not in kept):
        following = next(comment.itersiblings(etree.Element), None)
        holder = next((parent for parent in comment.iterancestors() if parent.get("id")), stored_root)
        if following is not None and following.get("id"):
            if (element := elements.get(following.get("id"))) is not None:
                element.addprevious(etree.Comment(comment.text))
        elif (element := root if holder is stored_root else elements.get(holder.get("id"))) is not None:
            element.append(etree.Comment(comment.text))
    return etree.tostring(root.getroottree(), encoding="UTF-8", xml_declaration=True)
