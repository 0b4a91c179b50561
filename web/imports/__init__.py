"""The import flow that all kinds of file share: upload, preview, correction, import and undo."""
