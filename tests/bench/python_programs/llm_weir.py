"""Asks a chat API for the sentiment of reviews, 20 at once, with a timeout and retries."""

import os

import httpx

import weir


@weir.concurrent(20, timeout="30s", retries=3)
async def sentiment(review: weir.Row) -> str:
    request = {"model": "small", "messages": [{"role": "user", "content": f"Positive or negative? {review.text}"}]}
    async with httpx.AsyncClient() as client:
        response = await client.post(f"{os.environ['API']}/chat/completions", json=request)
    return str(response.raise_for_status().json()["choices"][0]["message"]["content"])


reviews = weir.source("reviews", weir.Csv("reviews.csv", text=str))
weir.main(reviews.map(sentiment).sink("out", lambda row: print(row.text, row.sentiment)))
