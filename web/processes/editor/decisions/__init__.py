"""The decisions of a draft: tables made and changed as grids, cell by cell in people's words, and tried."""
