#include <weir/coordination/nan_keys.hpp>

#include <algorithm>
#include <bit>
#include <cstring>
#include <set>

#include <weir/base/operator_warning.hpp>
#include <weir/base/text_input.hpp>
#include <weir/state/state_key.hpp>

namespace weir {
namespace {

const Schema& key_of_rows(ChunkKind kind, const Schema& rows) {
  const Schema& key = kind == ChunkKind::Entries && rows.kind == Kind::Tuple ? rows.fields.front().second : rows;
  return key.name == "Scoped" ? key.fields.front().second : key;
}

bool holds_reals(const Schema& schema) {
  return schema.kind == Kind::Float32 || schema.kind == Kind::Float64 ||
         std::ranges::any_of(schema.fields, [](const auto& field) { return holds_reals(field.second); });
}

/// Parses and consumes a shape that key_shape() wrote.
Schema take_shape(TextInput& text) {
  Schema shape;
  const auto take_part = [&](Kind kind) {
    shape.kind = kind;
    shape.fields.emplace_back("", take_shape(text));
  };
  if (text.take("text")) {
    shape.kind = Kind::Text;
  } else if (text.take("float")) {
    shape.kind = Kind::Float64;
  } else if (text.take("integer")) {
    shape.kind = Kind::UInt64;
  } else if (text.take("optional ")) {
    take_part(Kind::Optional);
  } else if (text.take("list of ")) {
    take_part(Kind::List);
  } else if (text.take("map of ")) {
    take_part(Kind::Map);
    if (text.take(" to ")) take_part(Kind::Map);
  } else if (text.take("(")) {
    for (; !text.take(")"); text.take(", ")) take_part(Kind::Tuple);
  } else {
    throw Failure("the checkpoint is corrupt: invalid key type: " + std::string(text.rest));
  }
  return shape;
}

/// Converts stored key bytes to the bytes and the hash that append_key() and hash_of() now produce.
class KeyRewriter {
 public:
  KeyRewriter(std::string_view bytes, const Schema& shape) : key{0, std::string(bytes)} { key.group = hash(shape); }

  StateKey key;
  bool has_nan = false;

 private:
  std::uint64_t hash(const Schema& shape) {
    switch (shape.kind) {
      case Kind::Text: {
        const std::uint64_t size = word();
        return hash_bytes({take(size), size});
      }
      case Kind::Float64: {
        const auto number = std::bit_cast<double>(word());
        const std::uint64_t bits = key_bits(number);
        std::memcpy(&key.bytes[at_ - sizeof bits], &bits, sizeof bits);
        has_nan |= number != number;
        return hash_integer(bits);
      }
      case Kind::UInt64: return hash_integer(word());
      case Kind::Optional: return *take(1) == 0 ? 0 : join_parts(1, shape);
      case Kind::List:
      case Kind::Map: {
        std::uint64_t hashed = word();
        for (std::uint64_t left = hashed; left > 0; --left) hashed = join_parts(hashed, shape);
        return hashed;
      }
      default: return join_parts(0, shape);
    }
  }
  std::uint64_t join_parts(std::uint64_t hashed, const Schema& shape) {
    for (const auto& [name, part] : shape.fields) hashed = hash_join(hashed, hash(part));
    return hashed;
  }
  std::uint64_t word() {
    std::uint64_t word = 0;
    std::memcpy(&word, take(sizeof word), sizeof word);
    return word;
  }
  const char* take(std::size_t bytes) {
    if (bytes > key.bytes.size() - at_) throw Failure("the checkpoint is corrupt: a key is shorter than its type requires");
    return key.bytes.data() + std::exchange(at_, at_ + bytes);
  }

  std::size_t at_ = 0;
};

/// Calls visit(key) for each row of a chunk whose rows begin with a StateKey, and stores the modified key.
template <class Visit>
void edit_state_keys(StateChunk& chunk, const Visit& visit) {
  const Schema schema = parse_schema(chunk.schema).or_throw();
  if (key_of_rows(chunk.kind, schema).name != "StateKey") return;
  Cursors in(chunk.block, bind(schema, schema).or_throw());
  Columns keys(Codec<StateKey>::columns);
  for (std::uint32_t row = 0; row < chunk.block.rows; ++row) {
    StateKey key;
    Codec<StateKey>::read(in, 0, key);
    visit(key);
    Codec<StateKey>::write(keys, 0, key);
  }
  std::ranges::move(keys.columns, chunk.block.columns.begin());
}

void rewrite_state_keys(const std::string& name, const std::vector<StateChunk*>& chunks, const Schema& shape) {
  std::map<std::string, std::set<std::string>> stored_as;  // by the bytes that a key now has; a positive NaN sorts before a negative one
  for (StateChunk* chunk : chunks) {
    edit_state_keys(*chunk, [&](const StateKey& key) {
      if (const KeyRewriter now(key.bytes, shape); now.has_nan) stored_as[now.key.bytes].insert(key.bytes);
    });
  }
  if (stored_as.empty()) return;
  for (StateChunk* chunk : chunks) {
    edit_state_keys(*chunk, [&](StateKey& key) {
      const KeyRewriter now(key.bytes, shape);
      if (now.has_nan && *stored_as.at(now.key.bytes).begin() == key.bytes) key = now.key;
    });
  }
  if (std::ranges::any_of(stored_as, [](const auto& key) { return key.second.size() > 1; })) {
    warn(name,
         "the checkpoint has state under keys that differ only in the sign or payload of a NaN; they are one key now, which continues "
         "with the state of one of them");
  }
}

}  // namespace

bool tells_nans_apart(const Manifest& manifest) {
  const std::string& version = manifest.weir_version;
  return version.size() > 3 && version.starts_with("0.") && version[2] <= '5' && version[3] == '.';
}

bool has_real_keys(ChunkKind kind, const std::string& schema) {
  const auto rows = parse_schema(schema);
  return rows && holds_reals(key_of_rows(kind, *rows));
}

std::string real_key_shape(const StateChunk& chunk) {
  if (chunk.table != kKeyShapeTable || chunk.block.rows == 0) return {};
  Cursors in(chunk.block, bind(Codec<std::string>::schema(), parse_schema(chunk.schema).or_throw()).or_throw());
  const std::string_view shape = in.next_text(0);
  return shape.find("float") == std::string_view::npos ? std::string() : std::string(shape);
}

void unite_nan_keys(const std::string& name, StoredOperator& op) {
  std::vector<StateChunk*> keyed;
  std::string shape;
  for (StoredTask& task : op.tasks) {
    for (StateChunk& chunk : task.chunks) {
      if (is_keyed(chunk.kind)) keyed.push_back(&chunk);
      else if (shape.empty()) shape = real_key_shape(chunk);
    }
  }
  const auto is_real = [](const StateChunk* chunk) { return has_real_keys(chunk->kind, chunk->schema); };
  op.scattered = !shape.empty() || std::ranges::any_of(keyed, is_real);
  if (TextInput text{shape}; !shape.empty()) rewrite_state_keys(name, keyed, take_shape(text));
}

}  // namespace weir
