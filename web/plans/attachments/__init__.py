"""The files of a plan: upload, download, read permissions and the log of who read them."""
