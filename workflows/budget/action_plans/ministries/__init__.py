"""Ministries' answers to requests (จ.3), and the governor's objections to agencies' annual plans."""
