"""The project grid: its rows, edited cells and bulk changes."""
