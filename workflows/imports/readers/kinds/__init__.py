"""The reader of each kind of file. Previewing and saving what a reader returns belong to its feature."""
