"""The commands that undo an import, one for each kind. See docs/development/undoing-imports.md."""
