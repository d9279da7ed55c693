// The ordered index of row operators: a B+ tree in which each node also summarizes the entries below it. With counts as summaries, a search
// finds a rank; with the greatest end of intervals, it finds those that overlap another. Both take logarithmic time. A small tree is one
// sorted array.
//
// An Entry has key(), which is unique and ordered by <, summary(), and the static function combine() of two summaries. A value.
#pragma once

#include <algorithm>
#include <iterator>
#include <vector>

namespace weir::rows {

template <class Entry>
class SummaryTree {
 public:
  using Key = decltype(std::declval<Entry>().key());
  using Summary = decltype(std::declval<Entry>().summary());

  bool empty() const { return entries_.empty(); }
  /// These three need a tree that is not empty.
  const Summary& summary() const { return summary_; }
  const Entry& front() const { return children_.empty() ? entries_.front() : children_.front().front(); }
  const Entry& back() const { return children_.empty() ? entries_.back() : children_.back().back(); }

  /// Calls change(entry) for the entry with this key, which is first created by make() if there is none. The entry is erased if the call
  /// returns false.
  template <class Make, class Change>
  void edit(const Key& key, const Make& make, const Change& change) {
    edit_below(key, make, change);
    if (entries_.size() > kMostEntries) {
      SummaryTree root;
      root.entries_.push_back(entries_.front());
      root.summary_ = summary_;
      root.children_.push_back(std::move(*this));
      root.split(0);
      *this = std::move(root);
    } else if (children_.size() == 1) {
      SummaryTree only = std::move(children_.front());
      *this = std::move(only);
    }
  }

  /// Visits entries in order until visit(entry) returns false, and returns false then. It skips each subtree and entry for whose summary
  /// wants(summary) is false.
  template <class Wants, class Visit>
  bool search(const Wants& wants, const Visit& visit) const {
    if (children_.empty())
      return std::ranges::all_of(entries_, [&](const Entry& entry) { return !wants(entry.summary()) || visit(entry); });
    return std::ranges::all_of(children_, [&](const SummaryTree& child) { return !wants(child.summary_) || child.search(wants, visit); });
  }

  template <class Visit>
  void for_each(const Visit& visit) const {
    if (children_.empty()) std::ranges::for_each(entries_, visit);
    for (const SummaryTree& child : children_) child.for_each(visit);
  }

 private:
  static constexpr std::size_t kMostEntries = 32;  // of a node; each change summarizes the nodes on its path again

  template <class Make, class Change>
  void edit_below(const Key& key, const Make& make, const Change& change) {
    if (children_.empty()) {
      auto at = std::ranges::lower_bound(entries_, key, {}, &Entry::key);
      if (at == entries_.end() || key < at->key()) at = entries_.insert(at, make());
      if (!change(*at)) entries_.erase(at);
    } else {
      const std::ptrdiff_t at = std::ranges::upper_bound(entries_.begin() + 1, entries_.end(), key, {}, &Entry::key) - entries_.begin() - 1;
      child(at).edit_below(key, make, change);
      if (child(at).entries_.size() > kMostEntries) split(at);
      else if (child(at).empty()) remove_child(at);
      else if (at > 0 && child(at - 1).entries_.size() + child(at).entries_.size() <= kMostEntries / 2) join_with_previous(at);
    }
    summarize();
  }

  SummaryTree& child(std::ptrdiff_t at) { return children_.begin()[at]; }

  void summarize() {
    for (std::size_t i = 0; i < entries_.size(); ++i) {
      const Summary part = children_.empty() ? entries_[i].summary() : children_[i].summary_;
      summary_ = i == 0 ? part : Entry::combine(summary_, part);
    }
  }

  void split(std::ptrdiff_t at) {
    SummaryTree upper;
    child(at).move_tail(kMostEntries / 2, upper);
    child(at).entries_.shrink_to_fit();  // ascending keys never return to it
    entries_.insert(entries_.begin() + at + 1, upper.entries_.front());
    children_.insert(children_.begin() + at + 1, std::move(upper));
  }

  void join_with_previous(std::ptrdiff_t at) {
    if (!child(at).children_.empty()) child(at).entries_.front() = entries_.begin()[at];
    child(at).move_tail(0, child(at - 1));
    remove_child(at);
  }

  void remove_child(std::ptrdiff_t at) {
    entries_.erase(entries_.begin() + at);
    children_.erase(children_.begin() + at);
  }

  void move_tail(std::ptrdiff_t first, SummaryTree& to) {
    const auto move = [first](auto& from, auto& into) {
      into.insert(into.end(), std::make_move_iterator(from.begin() + first), std::make_move_iterator(from.end()));
      from.erase(from.begin() + first, from.end());
    };
    move(entries_, to.entries_);
    if (!children_.empty()) move(children_, to.children_);
    summarize();
    to.summarize();
  }

  std::vector<Entry> entries_;  // in an inner node, the lower bound of each child; that of the first is not used
  std::vector<SummaryTree> children_;
  Summary summary_ = {};
};

}  // namespace weir::rows
