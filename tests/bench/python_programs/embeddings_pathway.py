import os

import httpx
import pathway as pw


@pw.udf(max_batch_size=8)
def embed(texts: list[str]) -> list[list[float]]:
    response = httpx.post(f"{os.environ['API']}/embeddings", json={"input": texts})
    return [each["embedding"] for each in response.json()["data"]]


reviews = pw.io.csv.read("reviews.csv", schema=pw.schema_from_types(text=str), mode="static")
pw.io.subscribe(reviews.with_columns(vector=embed(reviews.text)), lambda row, **_: print(row["text"], *row["vector"]))
pw.run()
