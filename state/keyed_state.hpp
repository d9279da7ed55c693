// How a user's function gets state that belongs to the key of the record at hand: it keeps handles as members and binds
// them, by name, in open(). From then on a handle means the current key's state, and checkpoints, restores at another
// parallelism and expiry are the runtime's business.
//
//   struct Fraud {
//     weir::Value<double> last;
//     weir::Map<std::string, std::int64_t> merchants;
//     void open(weir::KeyedState& state) {
//       last = state.value<double>("last", {.time_to_live = 1h});
//       merchants = state.map<std::string, std::int64_t>("merchants");
//     }
//     void process(const Payment& payment, auto& context) { ... last.set(payment.amount); ... }
//   };
//
// What a change costs, in time and in the next checkpoint: of Value, Reducing and Aggregating the whole value; of List
// and Map the element alone, never the collection. See list.hpp, map.hpp, time_to_live.hpp.
//
// Owned by the operator that runs the function; owns what is behind the handles. One thread.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <vector>

#include <weir/state/list.hpp>
#include <weir/state/map.hpp>
#include <weir/state/reducing.hpp>
#include <weir/state/value.hpp>

namespace weir {

class KeyedState {
 public:
  /// `clock` tells processing time, for times to live.
  KeyedState(OperatorState& state, std::function<ProcessingTime()> clock);

  // For open(). A name is unique within the operator.
  template <class T, bool = RequireRecord<T>::value>
  Value<T> value(const std::string& name, const StateOptions& options = {}) { return Value<T>(add<ValueCell<T>>(name, options)); }
  template <class T, bool = RequireRecord<T>::value>
  List<T> list(const std::string& name, const StateOptions& options = {}) { return List<T>(add<ListCell<T>>(name, options)); }
  template <Key K, class V, bool = RequireRecord<V>::value>
  Map<K, V> map(const std::string& name, const StateOptions& options = {}) { return Map<K, V>(add<MapCell<K, V>>(name, options)); }
  /// combine(const T&, const T&) -> T.
  template <class T, class Combine, bool = RequireRecord<T>::value>
  Reducing<T> reducing(const std::string& name, Combine combine, const StateOptions& options = {}) {
    return Reducing<T>(add<ReducingCell<T>>(name, std::move(combine), options));
  }
  template <StateAggregate A>
  Aggregating<A> aggregating(const std::string& name, A aggregate, const StateOptions& options = {}) {
    return Aggregating<A>(add<AggregatingCell<A>>(name, std::move(aggregate), options));
  }

  // For the operator.

  /// Declares that keys are of this shape, once the function has been opened. Throws Failure when the stored
  /// state has keys of another one.
  void opened(const Schema& key);
  /// Prepares the look-ups of a batch of keys: see StateTable.
  void locate(std::vector<Lookup>& lookups) const {
    fetch_all(lookups);
    context_.rows().locate(lookups);
    if (context_.rows().cached()) return;
    for (const auto& cell : cells_) cell->prefetch(lookups);
  }
  /// Only the reading from disk, of anything whose elements have a `hash`.
  template <class Lookups>
  void fetch_all(const Lookups& lookups) const {
    context_.fetch_all(lookups);
  }
  /// For a key that locate() has not seen in this call of the operator, before it is entered.
  void fetch(std::uint64_t hash) const { context_.fetch_all(std::array{Lookup{hash}}); }
  /// Makes `key` the current one. `lookup` has its hash, and may have been prepared.
  template <class K>
  void enter(const K& key, const Lookup& lookup) {
    if (cells_.empty()) return;
    if (context_.tracks_records()) [[unlikely]]
      context_.begin_record(key, lookup.hash);
    context_.rows().enter(key, lookup);
  }
  void leave() {
    context_.end_record();
    context_.rows().leave();
  }
  /// Looks at about `budget` entries of each handle and removes those that have expired. On disk, a key must then be entered again.
  void expire_some(std::size_t budget) {
    context_.expire_large_keys(budget);
    for (auto& cell : cells_) cell->expire_some(budget);
  }

 private:
  template <class Cell, class... Arguments>
  Cell& add(const std::string& name, Arguments&&... arguments) {
    auto made = std::make_unique<Cell>(context_, name, std::forward<Arguments>(arguments)...);
    Cell& cell = *made;
    cells_.push_back(std::move(made));
    return cell;
  }

  CellContext context_;
  std::vector<std::unique_ptr<StateCell>> cells_;
};

}  // namespace weir
