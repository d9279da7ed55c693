"""Where flights are delayed most: the ten airports with the worst mean delay of each day. flights.sql is the same job.

python examples/python/flights.py --data examples/data --out build/demo
"""

import weir

data = weir.option("data", help="folder with flights.csv and airports.csv")
out = weir.option("out", help="folder for the results")

flights = weir.source("flights", weir.Csv(f"{data}/flights.csv", departure=weir.Time, origin=str, delay_minutes=weir.Int32))
airports = weir.source("airports", weir.Csv(f"{data}/airports.csv", iata=str, name=str, city=str, state=str))

delays = (
    flights.event_time("departure", out_of_orderness="1h")
    .key_by("origin")
    .window(weir.tumbling("1d"))
    .aggregate("delays", mean_delay=weir.mean("delay_minutes"), departures=weir.count())
    .filter(weir.col.departures >= 3)
)
worst = weir.sql(
    """
    SELECT w.window_end AS day_end, w.place, w.origin AS airport, a.name, a.city, a.state, w.mean_delay, w.departures
    FROM (
      SELECT *, PROCTIME() AS seen FROM (
        SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY mean_delay DESC, origin) AS place FROM delays
      ) WHERE place <= 10
    ) w LEFT JOIN airports FOR SYSTEM_TIME AS OF w.seen a ON a.iata = w.origin
    """,
    delays=delays,
    airports=airports,
)
weir.main(worst.sink("worst_origins", weir.Csv(f"{out}/worst_origins")), worst.sink("shown", weir.Console()))
