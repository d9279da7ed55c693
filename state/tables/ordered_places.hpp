// Where the entries of a large map are, in order of their keys: a sorted array in pieces, so that an insertion moves little.
// Owns the keys. A value; one thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include <weir/state/key_comparison.hpp>

namespace weir {

template <class K, class P>
class OrderedPlaces {
 public:
  /// nullptr when the key is not there.
  const P* find(const K& key) const {
    const auto [piece, item] = lower_bound(key);
    return piece < pieces_.size() && !key_before(key, pieces_[piece][item].key) ? &pieces_[piece][item].place : nullptr;
  }

  /// Adds a key that is not there.
  void insert(const K& key, P place) {
    auto [piece, item] = lower_bound(key);
    if (pieces_.empty()) pieces_.emplace_back();
    else if (piece == pieces_.size()) item = pieces_[--piece].size();
    std::vector<Item>& items = pieces_[piece];
    items.insert(items.begin() + static_cast<std::ptrdiff_t>(item), {key, place});
    if (items.size() < kMost) return;
    const auto middle = items.begin() + kMost / 2;
    std::vector<Item> upper(std::make_move_iterator(middle), std::make_move_iterator(items.end()));
    items.erase(middle, items.end());
    pieces_.insert(pieces_.begin() + static_cast<std::ptrdiff_t>(piece) + 1, std::move(upper));
  }

  /// Removes a key that is there.
  void erase(const K& key) {
    const auto [piece, item] = lower_bound(key);
    std::vector<Item>& items = pieces_[piece];
    items.erase(items.begin() + static_cast<std::ptrdiff_t>(item));
    if (items.empty()) pieces_.erase(pieces_.begin() + static_cast<std::ptrdiff_t>(piece));
  }

  /// Calls visit(place) in order, from the first key not less than `*from` or from the first of all, while it returns true.
  template <class Visitor>
  void visit(const K* from, Visitor&& visit) const {
    auto [piece, item] = from == nullptr ? std::pair<std::size_t, std::size_t>() : lower_bound(*from);
    for (; piece < pieces_.size(); ++piece, item = 0) {
      for (; item < pieces_[piece].size(); ++item) {
        if (!visit(pieces_[piece][item].place)) return;
      }
    }
  }
  /// The same from the last one back.
  template <class Visitor>
  void visit_back(Visitor&& visit) const {
    for (auto piece = pieces_.rbegin(); piece != pieces_.rend(); ++piece) {
      for (auto item = piece->rbegin(); item != piece->rend(); ++item) {
        if (!visit(item->place)) return;
      }
    }
  }

 private:
  struct Item {
    K key;
    P place;
  };
  static constexpr std::size_t kMost = 256;  // items in a piece: some kilobytes to move

  /// The piece and the item in it of the first key not less than this one; the end of the pieces when there is none.
  std::pair<std::size_t, std::size_t> lower_bound(const K& key) const {
    const auto piece =
        std::partition_point(pieces_.begin(), pieces_.end(), [&](const auto& items) { return key_before(items.back().key, key); });
    if (piece == pieces_.end()) return {pieces_.size(), 0};
    const auto item = std::partition_point(piece->begin(), piece->end(), [&](const Item& other) { return key_before(other.key, key); });
    return {static_cast<std::size_t>(piece - pieces_.begin()), static_cast<std::size_t>(item - piece->begin())};
  }

  std::vector<std::vector<Item>> pieces_;  // none of them empty
};

}  // namespace weir
