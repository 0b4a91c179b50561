"""Parts that every area shares, such as money, dates, files and background jobs."""
