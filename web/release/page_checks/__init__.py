"""Finds mistakes in pages without rendering them: `python -m saanphaen.web.release.page_checks`."""
