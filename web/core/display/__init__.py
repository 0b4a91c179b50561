"""Prepares what several pages show: people, process history, diagrams, charts, rich text and QR codes."""
