"""llama.cpp and PostgreSQL with pgvector, from conda-forge. The models come from their publishers on Hugging Face, and are converted here,
because llama.cpp's own converter needs PyTorch."""

import importlib
import json
import shutil
import signal
import subprocess
import sys
import urllib.request
from pathlib import Path

from nodes import free_port
from run import SECONDS
from servers import PASSWORD, Database, Server, skip
from wheels import installed, made_once

EMBEDDER, CHAT = "sentence-transformers/all-MiniLM-L6-v2", "HuggingFaceTB/SmolLM2-135M-Instruct"
API_KEY = "sk-sesame"


def install_from_conda(folder, *packages):
    if not shutil.which("micromamba"):
        skip(f"there is no micromamba, which installs {packages[0]}")
    options = ["--yes", "--quiet", "--prefix", folder, "--override-channels", "--channel", "conda-forge"]
    subprocess.run(["micromamba", "create", *options, *packages], check=True)


def tensors_in(file, numpy):
    data = memoryview(file.read_bytes())
    start = 8 + int.from_bytes(data[:8], "little")
    for name, entry in json.loads(bytes(data[8:start])).items():
        if entry.get("dtype") in ("F32", "BF16"):
            raw = data[start:][slice(*entry["data_offsets"])]
            bits = numpy.frombuffer(raw, "u4") if entry["dtype"] == "F32" else numpy.frombuffer(raw, "u2").astype("u4") << 16
            yield name, bits.view("f4").reshape(entry["shape"])


def add_tokenizer(writer, gguf, source):
    tokenizer = json.loads((source / "tokenizer.json").read_bytes())
    tokens = sorted(tokenizer["model"]["vocab"], key=tokenizer["model"]["vocab"].get)
    special = {token["content"] for token in tokenizer["added_tokens"]}
    writer.add_token_types([gguf.TokenType.CONTROL if token in special else gguf.TokenType.NORMAL for token in tokens])
    is_bert = writer.arch == "bert"
    if is_bert:  # llama.cpp marks the beginnings of words instead of their continuations
        tokens = [token if token in special else token[2:] if token.startswith("##") else "\u2581" + token for token in tokens]
    writer.add_token_list(tokens)
    writer.add_tokenizer_model("bert" if is_bert else "gpt2")
    writer.add_tokenizer_pre("default" if is_bert else "smollm")
    gguf.SpecialVocab(source, load_merges=not is_bert).add_to_gguf(writer)


def add_dimensions(writer, config):
    writer.add_block_count(config["num_hidden_layers"])
    writer.add_context_length(config["max_position_embeddings"])
    writer.add_embedding_length(config["hidden_size"])
    writer.add_feed_forward_length(config["intermediate_size"])
    writer.add_head_count(config["num_attention_heads"])
    if writer.arch == "bert":
        writer.add_layer_norm_eps(config["layer_norm_eps"])
        writer.add_causal_attention(value=False)
        writer.add_token_type_count(config["type_vocab_size"])
    else:
        writer.add_head_count_kv(config["num_key_value_heads"])
        writer.add_layer_norm_rms_eps(config["rms_norm_eps"])
        writer.add_rope_freq_base(config["rope_theta"])


def convert(model, folder):
    sys.path.insert(0, str(installed("gguf-0.19.0", ["gguf==0.19.0", "huggingface_hub==2.8.0"])))
    gguf, hub, numpy = map(importlib.import_module, ["gguf", "huggingface_hub", "numpy"])
    # Users of a mirror may set this timeout to years, but the library's HTTP client overflows beyond 2**31 milliseconds.
    settings = importlib.import_module("huggingface_hub.constants")
    settings.HF_HUB_ETAG_TIMEOUT = min(settings.HF_HUB_ETAG_TIMEOUT, 24 * 60 * 60)
    for name in ("config.json", "tokenizer.json", "tokenizer_config.json", "model.safetensors"):
        source = Path(hub.hf_hub_download(model, name)).parent
    config = json.loads((source / "config.json").read_bytes())
    folder.mkdir()
    writer = gguf.GGUFWriter(folder / "model.gguf", config["model_type"])
    add_dimensions(writer, config)
    add_tokenizer(writer, gguf, source)
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH[writer.arch.upper()], config["num_hidden_layers"])
    head = config["hidden_size"] // config["num_attention_heads"]
    for name, tensor in tensors_in(source / "model.safetensors", numpy):
        rows = numpy.arange(len(tensor))
        if name.endswith(("q_proj.weight", "k_proj.weight")):  # llama.cpp rotates adjacent dimensions instead of the halves of a head
            rows = rows.reshape(-1, 2, head // 2).transpose(0, 2, 1).ravel()
        if not name.startswith("pooler."):
            writer.add_tensor(names.get_name(name, try_suffixes=(".weight", ".bias")), tensor[rows])
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


class ModelServer(Server):
    def __init__(self, model, *options):
        program = made_once("llama.cpp-8646", lambda folder: install_from_conda(folder, "llama.cpp=8646=cpu*")) / "bin/llama-server"
        file = made_once(Path(model).name, lambda folder: convert(model, folder)) / "model.gguf"
        port = free_port()
        self.url = f"http://127.0.0.1:{port}/v1"
        self.command = [program, "--model", file, "--port", str(port), "--threads", "1", *options]
        self.restart()

    def restart(self):
        self.launch(self.command, self.make_folder(), environment={"MKL_NUM_THREADS": "1"})

    def ask(self, path, body=None):
        request = urllib.request.Request(self.url + path, body and json.dumps(body).encode(), {"Authorization": f"Bearer {API_KEY}"})
        with urllib.request.urlopen(request, timeout=SECONDS) as response:
            return json.load(response)

    def answers(self):
        try:
            return self.ask("/health")["status"] == "ok"
        except OSError:
            return False


class VectorDatabase(Database):
    def __init__(self):
        folder = self.make_folder()  # not the cache, which the server's user may be unable to read
        folder.chmod(0o755)
        install_from_conda(folder / "server", "pgvector=0.8.1", "postgresql")
        self.port = free_port()
        environment = {"PGPASSWORD": PASSWORD, "POSTGRES_PROGRAMS": str(folder / "server/bin")}
        self.start("postgres/server.sh", self.port, ends_by=signal.SIGQUIT, environment=environment)
        self.run("CREATE EXTENSION vector")
