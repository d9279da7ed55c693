// A pattern or a time zone name is almost always a constant, but may come from a column. Prepared caches the compiled form of each string
// that an argument has had, so that neither case compiles once per row. Not thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include <weir/rows/function_families.hpp>

namespace weir::rows {

template <class T>
class Prepared {
 public:
  /// May throw ValueError.
  using Make = std::function<T(std::string_view text)>;

  /// A constant is compiled immediately, so that an invalid one is a CallError during planning.
  Prepared(
      const Expression& call, std::size_t argument, Make make = [](std::string_view text) { return T(text); })
      : make_(std::move(make)) {
    try {
      if (const auto text = family::constant_text(call, argument)) find(*text);
    } catch (const ValueError& error) {
      throw CallError(error.state(), error.what(), argument);
    }
  }
  Prepared(Prepared&&) noexcept = default;

  /// Valid until the next call.
  T& operator[](const Text& text) { return newest_ != nullptr && text.view() == newest_->first ? newest_->second : find(text); }

 private:
  /// A column with more distinct strings than this gains little from any cache.
  static constexpr std::size_t kMostKept = 1000;

  T& find(std::string_view text) {
    newest_ = nullptr;
    auto found = made_.find(text);
    if (found == made_.end()) {
      if (made_.size() == kMostKept) made_.clear();
      found = made_.emplace(text, make_(text)).first;
    }
    newest_ = &*found;
    return newest_->second;
  }

  Make make_;
  std::map<std::string, T, std::less<>> made_;
  std::pair<const std::string, T>* newest_ = nullptr;
};

}  // namespace weir::rows
