#include <weir/state/keyed_state.hpp>

#include <algorithm>
#include <utility>

#include <weir/record/enum_schema.hpp>
#include <weir/state/annotations.hpp>

namespace weir {
namespace {

/// The name of a field, at any depth, that both keys have at different positions. The keys have the same shape.
std::optional<std::string> moved_key_field(const Schema& stored, const Schema& mine) {
  const bool have_names = stored.kind == Kind::Record && mine.kind == Kind::Record;
  for (std::size_t i = 0; i < std::min(stored.fields.size(), mine.fields.size()); ++i) {
    const auto& [name, field] = mine.fields[i];
    const auto same = std::ranges::find(stored.fields, name, &std::pair<std::string, Schema>::first);
    if (have_names && same != stored.fields.end() && stored.fields[i].first != name) return name;
    if (const auto inner = moved_key_field(stored.fields[i].second, field)) return have_names ? name + "." + *inner : inner;
  }
  return std::nullopt;
}

/// The bytes of a key hold its fields by position, and its enums by number. If either has changed, it would find another key's state.
void require_same_key_bytes(OperatorState& state, const Schema& key) {
  const std::string text = to_text(key);
  if (!key.fields.empty()) state.setting("key", to_text(without_symbols(key)), "its fields may be renamed or widened, but not reordered");
  const auto before = state.label(annotation_name("key"), text);
  if (!before) return;
  const Schema stored = parse_schema(*before).or_throw();
  std::optional<std::string> field = moved_key_field(stored, key);
  if (!field) field = moved_key_element(stored, key);
  if (field) {
    throw Failure(
        "operator '" + state.scope().operator_name + "' cannot restore its state: the field '" + *field +
        "' of its key has another position; keep the order of the fields, or give the operator another name to start with empty state. " +
        "The key was " + *before + " and is now " + text);
  }
  if (const auto symbol = renumbered_symbol(key, stored)) {
    throw Failure("operator '" + state.scope().operator_name + "' cannot restore its state: the enum symbol " + *symbol +
                  " in its key has another number; keep the numbers, and add new symbols at the end");
  }
}

}  // namespace

KeyedState::KeyedState(OperatorState& state, std::function<ProcessingTime()> clock) : context_(state, std::move(clock)) {}

void KeyedState::opened(const Schema& key) {
  if (cells_.empty()) return;
  const std::string shape = key_shape(key);
  if (const auto before = context_.state().label("~key", shape)) {
    throw Failure("operator '" + context_.state().scope().operator_name + "' was keyed by " + *before + " and is now keyed by " + shape +
                  ": its state cannot be restored; give it another name to start with empty state");
  }
  if (!key.fields.empty() || key != without_symbols(key)) require_same_key_bytes(context_.state(), key);
}

}  // namespace weir
