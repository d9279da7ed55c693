"""A seeded changelog in Debezium's format, for tests that read it through a server as upserts."""

import json
import random


def changelog(count, *, deletes=True):
    """Returns the messages, and for each remaining key its row and the number of the message that wrote it."""
    draw = random.Random(1)
    messages, rows = [], {}
    for number in range(count):
        key = draw.randrange(20)
        before = rows.pop(key, (None,))[0]
        after = {"id": key, "word": f"a text too long to be inline, \u00e4 {number}", "ms": 1000 * (number + 1)}
        if before and deletes and draw.random() < 0.2:
            after = draw.choice([None, after | {"id": 100 + number}])
        if after:
            rows[after["id"]] = after, number
        messages.append(json.dumps({"before": before, "after": after, "op": "c" if not before else "u" if after else "d"}))
    return messages, rows


def check_versions(test, table, send, metadata, value_of):
    """Joins a probe with each version of a changelog. `table(columns)` declares the table `versions`, and `send(messages)` fills it.

    `metadata` declares the column `origin`, and `value_of(number)` is its value in a message.
    """
    messages, _ = changelog(100, deletes=False)
    rows = [json.loads(message)["after"] for message in messages]
    send([*messages, json.dumps({"after": {"id": -1, "ms": 10**9}, "op": "c"})])  # the last one advances the watermark
    (test.folder / "probes.csv").write_text("".join(f"{row['id']},{row['ms'] + 500}\n" for row in rows))
    time = "ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR ts AS ts"
    job = test.follow(
        table(f"id INT PRIMARY KEY NOT ENFORCED, word STRING, origin {metadata}, {time}")
        + f"""CREATE TABLE probes (id INT, {time}) WITH ('connector' = 'filesystem', 'path' = 'probes.csv', 'format' = 'csv');
              SELECT v.word, v.origin FROM probes AS p LEFT JOIN versions FOR SYSTEM_TIME AS OF p.ts AS v ON p.id = v.id;"""
    )
    test.assertCountEqual(test.first_rows(job, len(rows)), [f"+I[{row['word']}, {value_of(number)}]" for number, row in enumerate(rows)])
