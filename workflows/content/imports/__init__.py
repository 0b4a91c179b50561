"""Lists of projects and indicators come into the content with a preview, and go out again as a workbook."""
