"""What the doctor finds of the virus scanner: whether it answers, and whether it looks through all that is accepted."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l

from web.cli.doctor.findings import Finding, failing, good, warning
from web.core.config.settings import Settings
from workflows.core.files.errors import ScannerUnavailable
from workflows.core.files.virus_scan import ClamAv
from workflows.core.files.virus_scan_check import Verdict, try_depth, try_size

_MEGABYTE = 1024 * 1024
_SMALL = 1024  # bytes: whoever finds nothing in so few knows nothing of what is to be found


def virus_scanner(settings: Settings) -> Finding:
    """Ask for a sign of life, then send files with something to find, just below the limit and above it."""
    if not settings.virus_scanner:
        return good(
            "virus_scanner", _l("No virus scanner is set: files get only the built-in checks."), configured=False
        )
    try:
        ClamAv(settings.virus_scanner, timeout=5).ping()
        return _try_out(ClamAv(settings.virus_scanner), settings)
    except ScannerUnavailable:
        return failing(
            "virus_scanner", _l("The virus scanner is not responding: no file is accepted."), configured=True
        )


def _try_out(scanner: ClamAv, settings: Settings) -> Finding:
    limit = settings.largest_file
    if try_size(scanner, _SMALL) is Verdict.PASSED:
        words = _l(
            "The virus scanner does not detect the standard test file: its virus definitions are missing or old. Run "
            "`freshclam`, then `systemctl restart clamav-daemon`."
        )
        return failing("virus_scanner", words, configured=True, limit=limit)
    below, above, deep = try_size(scanner, limit), try_size(scanner, limit + 1), try_depth(scanner)
    facts = {"configured": True, "limit": limit, "below": str(below), "above": str(above), "deep": str(deep)}
    told = {"size": f"{limit / _MEGABYTE:,.1f}".removesuffix(".0")}
    if below is not Verdict.FOUND:
        words = _l(
            "The virus scanner does not scan files of %(size)s MB: raise MaxFileSize, MaxScanSize and StreamMaxLength"
            " in clamd.conf, or lower SAANPHAEN_VIRUS_SCANNER_LIMIT.",
            **told,
        )
        return failing("virus_scanner", words, **facts)
    if deep is Verdict.PASSED:
        words = _l("The virus scanner passes files it has not scanned: set “AlertExceedsMax yes” in clamd.conf.")
        return warning("virus_scanner", words, **facts)
    if above is Verdict.FOUND and limit == settings.virus_scanner_limit:
        words = _l(
            "The virus scanner scans files of %(size)s MB, and larger ones: SAANPHAEN_VIRUS_SCANNER_LIMIT may be "
            "raised.",
            **told,
        )
        return good("virus_scanner", words, **facts)
    return good("virus_scanner", _l("The virus scanner scans files of up to %(size)s MB.", **told), **facts)
