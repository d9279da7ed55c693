from datetime import datetime, timedelta

import bytewax.operators as op
import bytewax.operators.windowing as win
from bytewax.connectors.files import CSVSource
from bytewax.dataflow import Dataflow

flow = Dataflow("sessions")
clicks = op.input("clicks", flow, CSVSource("clicks.csv")).then(op.key_on, "user", lambda click: click["user"])
clock = win.EventClock(lambda click: datetime.fromisoformat(click["at"]), timedelta(hours=1))
sessions = win.collect_window("sessions", clicks, clock, win.SessionWindower(timedelta(minutes=5)))
op.inspect("out", sessions.down, lambda _, item: print(item[0], *(click["page"] for click in item[1][1])))
