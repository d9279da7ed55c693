"""Embeds reviews with an API that takes at most 8 texts per request."""

import os

import httpx

import weir


@weir.concurrent(1, batch_size=8)
@weir.batch(vector=list[float])
def embed(batch: weir.Batch) -> list[list[float]]:
    response = httpx.post(f"{os.environ['API']}/embeddings", json={"input": list(batch["text"])})
    return [each["embedding"] for each in response.json()["data"]]


reviews = weir.source("reviews", weir.Csv("reviews.csv", text=str))
weir.main(reviews.map(embed).sink("out", lambda row: print(row.text, *row.vector)))
