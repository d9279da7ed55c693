import os

import httpx
import pathway as pw


@pw.udf(executor=pw.udfs.async_executor(capacity=20, timeout=30.0, retry_strategy=pw.udfs.ExponentialBackoffRetryStrategy(3)))
async def sentiment(text: str) -> str:
    request = {"model": "small", "messages": [{"role": "user", "content": f"Positive or negative? {text}"}]}
    async with httpx.AsyncClient() as client:
        response = await client.post(f"{os.environ['API']}/chat/completions", json=request)
    return str(response.raise_for_status().json()["choices"][0]["message"]["content"])


reviews = pw.io.csv.read("reviews.csv", schema=pw.schema_from_types(text=str), mode="static")
pw.io.subscribe(reviews.with_columns(sentiment=sentiment(reviews.text)), lambda row, **_: print(row["text"], row["sentiment"]))
pw.run()
