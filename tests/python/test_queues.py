"""What stays in the session of a real MQTT broker when a program reads only some rows."""

import pathlib
import sys
import unittest

import weir

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "sql"))
from queue_servers import Mosquitto  # noqa: E402
from servers import PASSWORD  # noqa: E402


def test_rows_that_the_program_has_not_seen_stay(request):
    request.addfinalizer(unittest.doModuleCleanups)  # stops the broker
    broker = Mosquitto()
    broker.subscribe("numbers", "numbers")
    broker.send("numbers", range(500))
    server = {"connector": "mqtt", "host": "127.0.0.1", "port": broker.port, "username": "weir", "password": PASSWORD}
    numbers = weir.source("numbers", weir.Table(server | {"topic": "numbers", "client-id": "numbers", "format": "csv"}, n=int))
    assert [row["n"] for row in numbers.head(3)] == [0, 1, 2]
    first = broker.acknowledged_by("numbers")
    assert first <= 3
    assert [row["n"] for row in weir.sql("SELECT * FROM t LIMIT 2", t=numbers).rows()] == [first, first + 1]
    assert broker.acknowledged_by("numbers") == first + 2
