"""Carries a job's functions, modules and files to the processes that run them."""
