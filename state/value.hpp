// One value per key, used like an optional:
//
//   weir::Value<double> last;
//   last = state.value<double>("last");                              // in open()
//   if (last && payment.amount > 10 * *last) ...; last.set(payment.amount);
#pragma once

#include <utility>

#include <weir/record/keep_texts.hpp>
#include <weir/state/state_cell.hpp>
#include <weir/state/state_table.hpp>
#include <weir/state/value_table.hpp>

namespace weir {

template <class T>
class ValueCell final : public StateCell {
 public:
  ValueCell(CellContext& context, const std::string& name, const StateOptions& options)
      : expiry_(context, options), table_(context.table<ValueTable<Kept<T>>>(name, options)) {}

  const T* get() {
    const Kept<T>* kept = table_.find();
    return kept == nullptr || (expiry_.limited() && !outlives_reading(*kept)) ? nullptr : &kept->value;
  }

  T& edit() {
    Kept<T>& kept = table_.edit();
    if (expiry_.limited()) [[unlikely]] {
      if (expiry_.expired(kept.expires_ms)) kept.value = T{};
      kept.expires_ms = expiry_.deadline();
    }
    return kept.value;
  }

  void clear() { table_.erase(); }

  void expire_some(std::size_t budget) override {
    if (!expiry_.limited()) return;
    const auto hold = expiry_.hold();
    swept_ = table_.erase_some(swept_, budget, [&](const Kept<T>& kept) { return expiry_.expired(kept.expires_ms); });
    table_.erase_expired_on_disk(expiry_.now_ms(), budget);
  }

 private:
  /// Out of line, so that reading a value without a time to live is no call.
  [[gnu::noinline]] bool outlives_reading(const Kept<T>& kept) {
    if (expiry_.expired(kept.expires_ms)) {
      clear();
      return false;
    }
    if (expiry_.refreshed_by_reading()) table_.edit().expires_ms = expiry_.deadline();
    return true;
  }

  Expiry expiry_;
  ValueTable<Kept<T>>& table_;
  std::uint32_t swept_ = 0;
};

/// The value of the current key. Borrows its cell; copies refer to the same state.
template <class T>
class Value {
 public:
  Value() = default;
  explicit Value(ValueCell<T>& cell) : cell_(&cell) {}

  /// nullptr when there is none. Valid until the next change.
  const T* get() const { return detail::bound(cell_).get(); }
  explicit operator bool() const { return get() != nullptr; }
  const T& operator*() const {
    const T* value = get();
    if (value == nullptr) [[unlikely]]
      detail::fail_without_value();
    return *value;
  }
  const T* operator->() const { return &**this; }
  T value_or(T other) const {
    const T* value = get();
    return value == nullptr ? std::move(other) : *value;
  }

  void set(T value) {
    keep_texts(value);
    detail::bound(cell_).edit() = std::move(value);
  }
  /// The value to change in place, T{} when there was none. Use it at once: never keep it for the next record.
  T& edit() { return detail::bound(cell_).edit(); }
  void clear() { detail::bound(cell_).clear(); }

 private:
  ValueCell<T>* cell_ = nullptr;
};

}  // namespace weir
