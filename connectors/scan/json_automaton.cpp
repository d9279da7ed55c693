#include <weir/connectors/json_automaton.hpp>

#include <optional>
#include <utility>
#include <vector>

#include <weir/connectors/json_skipping.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostTransitions = 8192;  // and as many states: about 4 MB
constexpr std::size_t kMostStretchBytes = 512;
constexpr int kMostJsonDepth = 60;                // less than any reader's limit
constexpr std::size_t kBranchesOfMap = 24;        // transitions of one state, from which on names are taken for values
constexpr std::size_t kBranchesOfWantedMap = 32;  // more, so that a map within is suspected first
constexpr std::size_t kMostBranches = 128;        // they are tried in turn
constexpr std::size_t kMembersOfMap = 256;

/// Whether one transition can stand for both.
bool is_like(const JsonAutomaton::Transition& a, const JsonAutomaton::Transition& b) {
  constexpr auto kText = JsonAutomaton::Transition::Value::Text;
  return a.stretch == b.stretch && (a.value == kText) == (b.value == kText);
}

}  // namespace

/// Parses one stretch.
class JsonAutomaton::StretchReader {
 public:
  StretchReader(JsonAutomaton& owner, State& from, std::string_view rest, std::size_t branches)
      : owner_(owner), rest_(rest), state_(&from), branches_(branches) {}

  std::optional<Transition> read() {
    Next next = state_->role == Role::Row ? Next::Value : state_->role >= Role::Name ? Next::Colon : Next::Separator;
    while (next != Next::Done) {
      next = next == Next::Value ? value() : next == Next::Colon ? colon() : separator();
      if (next == Next::Fault || at_ > kMostStretchBytes || state_->depth > kMostJsonDepth) return std::nullopt;
    }
    made_.stretch = rest_.substr(0, at_);
    const std::size_t tail_bytes = std::min(at_, made_.tail.size());
    made_.stretch.copy(made_.tail.data(), tail_bytes, at_ - tail_bytes);
    made_.to = state_;
    made_.is_kept = state_->interest != JsonInterest::None;
    made_.kept_bytes = made_.kept.size();
    made_.bytes = static_cast<std::uint16_t>(at_);
    made_.is_passed = made_.kept.empty() && !made_.is_kept && !made_.chooses;
    made_.kept.append(Transition::kTailBytes, '\0');
    return std::move(made_);
  }
  bool has_found_map() const { return has_found_map_; }

 private:
  using Role = State::Role;
  using Value = Transition::Value;
  enum class Next : std::uint8_t { Value, Colon, Separator, Done, Fault };

  Next value() {
    if (pass('{')) return pass('}') ? Next::Separator : enter_member();
    if (state_->role == Role::Row) return Next::Fault;
    if (pass('[')) return pass(']') ? Next::Separator : enter_element();
    const char* const at = rest_.data() + at_;
    if (*at == '"') return end_before(Value::Text);
    if (json_skipping::word(at) != nullptr) return end_before(Value::Word);
    return end_before(json_skipping::count<PortableMasks>(at) != nullptr ? Value::Count : Value::Scalar);
  }

  Next colon() {
    if (state_->role == Role::Name) state_ = &owner_.unnamed(*state_->parent, Role::Member);
    if (state_->role == Role::OwnName) {
      enter(*state_->parent);
      keep('"' + state_->name + '"');
    }
    return pass(':') ? Next::Value : Next::Fault;
  }

  Next separator() {
    skip_blanks();
    if (state_->role == Role::Row) return at_ == rest_.size() ? end_before(Value::End) : Next::Fault;
    const bool is_member = std::exchange(state_, state_->parent)->role == Role::Member;
    if (take(',')) return is_member ? enter_member() : enter_element();
    return pass(is_member ? '}' : ']') ? Next::Separator : Next::Fault;
  }

  Next enter_element() {
    enter(owner_.unnamed(*state_, Role::Element));
    return Next::Value;
  }

  Next enter_member() {
    if (!take('"')) return Next::Fault;
    const bool is_partly_wanted = state_->interest == JsonInterest::Some;
    if (branches_ >= (is_partly_wanted ? kBranchesOfWantedMap : kBranchesOfMap) || state_->members.size() >= kMembersOfMap)
      has_found_map_ = !std::exchange(state_->is_map, true);
    if (state_->is_map) {
      made_.chooses = is_partly_wanted;
      enter(owner_.unnamed(*state_, Role::Name));
      --at_;
      return end_before(Value::Text);
    }
    const std::size_t last = std::min(rest_.size(), kMostStretchBytes);
    std::size_t end = at_;
    for (; end < last && rest_[end] != '"'; end += rest_[end] == '\\' ? 2 : 1) {
      if (rest_[end] == '\\' ? !json_skipping::is_escape(&rest_[end] + 1) : static_cast<unsigned char>(rest_[end]) < 0x20)
        return Next::Fault;
    }
    if (end >= last) return Next::Fault;
    const std::string_view name = rest_.substr(at_, end - at_);
    enter(owner_.member(*state_, name));
    keep(rest_.substr(at_ - 1, name.size() + 2));
    at_ += name.size() + 1;
    return Next::Colon;
  }

  void enter(State& inner) {
    state_ = &inner;
    if (!made_.kept.ends_with('{') && !made_.kept.ends_with('[')) keep(",");
  }
  Next end_before(Value value) {
    made_.value = value;
    return Next::Done;
  }
  void keep(std::string_view text) {
    if (state_->interest != JsonInterest::None) made_.kept += text;
  }
  void skip_blanks() { at_ = std::min(rest_.find_first_not_of(" \t\r\n", at_), rest_.size()); }
  bool take(char c) {
    skip_blanks();
    if (at_ == rest_.size() || rest_[at_] != c) return false;
    ++at_;
    return true;
  }
  /// Takes and keeps.
  bool pass(char c) {
    if (!take(c)) return false;
    keep({&c, 1});
    return true;
  }

  JsonAutomaton& owner_;
  const std::string_view rest_;
  std::size_t at_ = 0;
  State* state_;
  const std::size_t branches_;
  bool has_found_map_ = false;
  Transition made_;
};

JsonAutomaton::State& JsonAutomaton::start() {
  if (is_full()) {
    states_.clear();
    transitions_.clear();
    ranked_.clear();
  }
  return states_.empty() ? states_.emplace_back() : states_.front();
}

JsonAutomaton::Transition* JsonAutomaton::learn(State& from, std::string_view rest) {
  if (is_full()) return nullptr;
  std::size_t branches = 0;
  for (const Transition* known = from.first; known != nullptr; known = known->other) ++branches;
  StretchReader reader(*this, from, rest, branches);
  std::optional<Transition> made = reader.read();
  if (!made) return nullptr;
  spans_lines_ = spans_lines_ || made->stretch.find_first_of("\r\n") != std::string::npos;
  if (made->value != Transition::Value::End) rank_behind(from, *made->to);
  if (reader.has_found_map() || branches >= kMostBranches) from.first = nullptr;
  Transition** place = &from.first;
  while (*place != nullptr && !is_like(**place, *made)) {
    if ((*place)->stretch == made->stretch) (*place)->has_twin = true;
    place = &(*place)->other;
  }
  if (*place == nullptr) *place = &transitions_.emplace_back(*std::move(made));
  else if ((*place)->value != made->value) (*place)->value = Transition::Value::Scalar;
  return *place;
}

JsonAutomaton::State* JsonAutomaton::behind_name(const Transition& choosing, std::string_view name) {
  if (name.size() > kMostStretchBytes || is_full()) return nullptr;
  State& named = member(*choosing.to->parent, name);
  return named.interest == JsonInterest::None ? choosing.to : rank_behind(*choosing.to, unnamed(named, State::Role::OwnName));
}

JsonAutomaton::State* JsonAutomaton::rank_behind(const State& before, State& state) {
  if (state.rank != 0) return &state;
  ranked_.insert(ranked_.begin() + before.rank, &state);
  for (std::uint32_t place = before.rank; place < ranked_.size(); ++place) ranked_[place]->rank = place + 1;
  return &state;
}

bool JsonAutomaton::is_full() const { return transitions_.size() >= kMostTransitions || states_.size() >= kMostTransitions; }

JsonAutomaton::State& JsonAutomaton::add_state(State& parent, State::Role role) {
  const JsonInterest interest = parent.interest == JsonInterest::None ? JsonInterest::None : JsonInterest::All;
  return states_.emplace_back(State{.parent = &parent, .role = role, .interest = interest, .depth = parent.depth + 1});
}

JsonAutomaton::State& JsonAutomaton::unnamed(State& parent, State::Role role) {
  State*& inner = parent.unnamed[static_cast<std::size_t>(role)];
  if (inner != nullptr) return *inner;
  inner = &add_state(parent, role);
  if (parent.interest == JsonInterest::Some && role != State::Role::Element) inner->interest = JsonInterest::None;
  return *inner;
}

JsonAutomaton::State& JsonAutomaton::member(State& object, std::string_view name) {
  if (const auto known = object.members.find(name); known != object.members.end()) return *known->second;
  State& added = add_state(object, State::Role::Member);
  added.name = name;
  object.members.emplace(added.name, &added);
  // A name with an escape may spell any other, so its member is kept.
  if (object.interest != JsonInterest::Some || name.find('\\') != std::string_view::npos) return added;
  std::vector<std::string_view> path;
  for (const State* state = &added; state->parent != nullptr; state = state->parent) path.insert(path.begin(), state->name);
  added.interest = interests_(path);
  return added;
}

}  // namespace weir
