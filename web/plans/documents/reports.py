"""Answers a request with a report as PDF, Word or Excel."""

from __future__ import annotations

from flask import Response, abort

from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.plans.attachments.first_pages import send_first_page, wants_first_page
from saanphaen.web.plans.documents.printed_downloads import download_print
from saanphaen.workflows.plans.documents.forms import MEDIA_TYPES
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.documents.reports.digits import report_in_digits
from saanphaen.workflows.plans.documents.reports.model import PrintableReport


class ReportQuery(Query):
    """The file format of a report."""

    suffix = Code(name="format")


def requested_format() -> str:
    """Return the suffix that the `format` parameter names; the default is PDF."""
    from saanphaen.workflows.plans.documents.reports.printing import SUFFIXES

    suffix = ReportQuery().suffix or "pdf"
    if suffix not in SUFFIXES:
        abort(404)
    return suffix


def download_report(report: PrintableReport, style: DocumentStyle | None = None) -> Response:
    """Print a report in the requested format. Call this after the database session has closed."""
    from saanphaen.workflows.plans.documents.reports.printing import print_report

    suffix = requested_format()
    printed = report_in_digits(report, style) if style else report
    if wants_first_page():
        return send_first_page((printed, style), lambda: print_report(printed, "pdf", style))
    with printing_turn():
        body = print_report(printed, suffix, style)
    name = " ".join(f"{report.title} {report.subtitle}".replace("/", "-").split())
    name = name.encode()[:230].decode(errors="ignore")  # file systems allow 255 bytes
    return download_print(body, f"{name}.{suffix}", MEDIA_TYPES[suffix], ascii_name=f"report.{suffix}")
