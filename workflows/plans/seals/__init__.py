"""The office seal on PDFs: its key, the certificates of other offices, sealing and verification."""
