"""This area holds what all other areas share, such as money, dates, files and background jobs."""
