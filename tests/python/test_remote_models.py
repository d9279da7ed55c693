import json

from remote_models_test import choices_for, embeddings_for
from web_service import serve

import weir


def test_a_stream_is_enriched_by_a_chat_model_and_embedded():
    with serve(lambda request: (choices_for if "chat" in request.path else embeddings_for)(json.loads(request.body))) as url:
        chat = weir.RemoteModel("chat", url + "/chat/completions", "small", output="answer", options={"n": 2})
        embedder = weir.RemoteModel("embedder", url + "/embeddings", "small", output="vector")
        rows = weir.from_rows([{"text": "it's"}]).predict(chat, "text").predict(embedder, "answer").rows()
        assert [(row["answer"], row["vector"]) for row in rows] == [("it's", [4, 0.5]), ("it's!", [5, 0.5])]
