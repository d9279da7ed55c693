"""Asks a language model for the sentiment of reviews, 20 at once. It needs a server with OpenAI's chat API, such as llama.cpp.

python examples/python/review_sentiment.py --api http://localhost:8080/v1 --model NAME --reviews reviews.csv --out sentiments
"""

import httpx

import weir

api = weir.option("api", help="the base URL of the API")
model = weir.option("model", help="the name of the model")
path = weir.option("reviews", help="a CSV file with a column named text")
out = weir.option("out", help="folder for the results")


@weir.concurrent(20, timeout="60s", retries=3, retry_on=httpx.HTTPError)
class Sentiment:
    async def open(self) -> None:
        self.client = httpx.AsyncClient(base_url=api, timeout=None)

    async def __call__(self, review: weir.Row) -> str:
        prompt = f"Is this review positive or negative? Answer with one word.\n{review.text}"
        response = await self.client.post("/chat/completions", json={"model": model, "messages": [{"role": "user", "content": prompt}]})
        return str(response.raise_for_status().json()["choices"][0]["message"]["content"])

    async def close(self) -> None:
        await self.client.aclose()


reviews = weir.source("reviews", weir.Csv(path, text=str))
weir.main(reviews.map("classified", Sentiment(), sentiment=str).sink("sentiments", weir.JsonFile(out)))
