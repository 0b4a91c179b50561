"""Checks that the virus scanner responds and fully scans every file size that uploads allow."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l

from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good, warning
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.core.files.errors import ScannerUnavailable
from saanphaen.workflows.core.files.virus_scan import ClamAv
from saanphaen.workflows.core.files.virus_scan_check import ScannerVerdict, probe_depth_limit, probe_size_limit

_MEGABYTE = 1024 * 1024
_SMALL_FILE_BYTES = 1024  # a scanner that misses the test signature at this size lacks virus definitions


def virus_scanner(settings: Settings) -> DoctorFinding:
    """Ping the scanner, then send it files with a test signature at the size limit and just above it."""
    if not settings.virus_scanner:
        return good(
            "virus_scanner", _l("No virus scanner is set: files get only the built-in checks."), configured=False
        )
    try:
        ClamAv(settings.virus_scanner, timeout=5).ping()
        return _check_detection(ClamAv(settings.virus_scanner), settings)
    except ScannerUnavailable:
        return failing(
            "virus_scanner", _l("The virus scanner is not responding: no file is accepted."), configured=True
        )


def _check_detection(scanner: ClamAv, settings: Settings) -> DoctorFinding:
    """Check the scanner with test files that it should detect. `PASSED` means that it let one through."""
    limit = settings.largest_file
    if probe_size_limit(scanner, _SMALL_FILE_BYTES) is ScannerVerdict.PASSED:
        message = _l(
            "The virus scanner does not detect the standard test file: its virus definitions are missing or old. Run "
            "`freshclam`, then `systemctl restart clamav-daemon`."
        )
        return failing("virus_scanner", message, configured=True, limit=limit)
    below = probe_size_limit(scanner, limit)
    above = probe_size_limit(scanner, limit + 1)
    deep = probe_depth_limit(scanner)
    facts = {"configured": True, "limit": limit, "below": str(below), "above": str(above), "deep": str(deep)}
    placeholders = {"size": f"{limit / _MEGABYTE:,.1f}".removesuffix(".0")}
    if below is not ScannerVerdict.FOUND:
        message = _l(
            "The virus scanner does not scan files of %(size)s MB: raise MaxFileSize, MaxScanSize and StreamMaxLength"
            " in clamd.conf, or lower SAANPHAEN_VIRUS_SCANNER_LIMIT.",
            **placeholders,
        )
        return failing("virus_scanner", message, **facts)
    if deep is ScannerVerdict.PASSED:
        message = _l("The virus scanner passes files it has not scanned: set “AlertExceedsMax yes” in clamd.conf.")
        return warning("virus_scanner", message, **facts)
    if above is ScannerVerdict.FOUND and limit == settings.virus_scanner_limit:
        message = _l(
            "The virus scanner scans files of %(size)s MB, and larger ones: SAANPHAEN_VIRUS_SCANNER_LIMIT may be "
            "raised.",
            **placeholders,
        )
        return good("virus_scanner", message, **facts)
    return good("virus_scanner", _l("The virus scanner scans files of up to %(size)s MB.", **placeholders), **facts)
