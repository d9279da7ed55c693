#!/usr/bin/env python3
"""An hour of soak.py."""

import soak

soak.run(minutes=60)
