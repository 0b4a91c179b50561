"""The import-linter contract that keeps each area's other modules private, and the exceptions to it."""
