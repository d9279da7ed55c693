"""Will this flight leave more than 15 minutes late? A learner answers for each flight before it is told, and needs no training run.

    python examples/python/late_flights.py --data examples/data --picture late_flights.png

The picture, which needs matplotlib, has the share of late flights in each week, by the chance that the learner gave them.
"""

import matplotlib.figure

import weir

data = weir.option("data", help="folder with flights.csv")
picture = weir.option("picture", "late_flights.png", help="where the picture goes")

columns = {"departure": weir.Time, "origin": str, "destination": str, "delay_minutes": int, "distance_miles": int}
flights = weir.source("flights", weir.Csv(f"{data}/flights.csv", **columns)).event_time("departure", out_of_orderness="1h")
late = weir.col.delay_minutes > 15
learner = weir.LogisticRegression(
    features=[weir.call("HOUR", weir.col.departure), "distance_miles", "origin", "destination"], label=late, intercept_rate=0.05
)
weeks = (
    flights.learn("lateness", learner, in_order=True)
    .with_columns(warned=weir.col.probability > 0.25)
    .key_by("warned")
    .window(weir.tumbling("7d"))
    .aggregate("weeks", flights=weir.count(), late=weir.mean(late.cast(int) * 100.0))
    .collect()
)

figure = matplotlib.figure.Figure(figsize=(8, 4), layout="constrained")
chart = figure.add_subplot(title="Flights that left over 15 minutes late, by week", ylabel="percent")
for warned, label in (True, "given a chance above 25 %"), (False, "the others"):
    own = sorted((week["window_start"], week["late"], week["flights"]) for week in weeks if week["warned"] == warned)
    times, shares, counts = zip(*own, strict=True)
    chart.plot(times, shares, marker="o", label=label)
    print(f"{label}: {sum(counts)} flights, {sum(share * count for _, share, count in own) / sum(counts):.1f} % late")
chart.set_ylim(bottom=0)
chart.legend()
figure.savefig(picture)
print(f"the picture is {picture}")
