"""The same work in plain SQL or plain libraries, with which the benchmarks compare the product."""
