// What is kept of a key's records in one window, a pane, and where panes are kept. Windows of fixed places have one entry
// per key and window. Sessions move and merge, so a key has one entry with all its sessions, no two touching; each has an id,
// the window it began as, that stays while its window grows.
//
// References to panes are good until the next call that adds or removes one of the same key. One thread.
#pragma once

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <utility>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/operators/trigger.hpp>
#include <weir/state/state_table.hpp>

namespace weir {

template <class Contents, class TriggerState>
struct Pane {
  Contents contents{};
  TriggerState trigger{};
  WindowTimers timers;
  bool ended = false;  // its end has been reached, and the trigger told

  // Not state: the earliest entries in the operator's timer queues; the end of time when there are none.
  std::int64_t armed_event_ms = std::numeric_limits<std::int64_t>::max();
  std::int64_t armed_processing_ms = std::numeric_limits<std::int64_t>::max();
};
template <class C, class S>
constexpr auto weir_fields(const Pane<C, S>*) {
  using Type = Pane<C, S>;
  return std::make_tuple(make_field("contents", &Type::contents), make_field("trigger", &Type::trigger),
                         make_field("timers", &Type::timers), make_field("ended", &Type::ended));
}
template <class C, class S>
constexpr std::string_view weir_record_name(const Pane<C, S>*) { return "Pane"; }

template <class P>
struct Session {
  Window window;
  Window id;
  P pane{};
};
template <class P>
constexpr auto weir_fields(const Session<P>*) {
  return std::make_tuple(make_field("window", &Session<P>::window), make_field("id", &Session<P>::id),
                         make_field("pane", &Session<P>::pane));
}
template <class P>
constexpr std::string_view weir_record_name(const Session<P>*) { return "Session"; }

/// A key's sessions by id, which is the order of their windows too: a session covers the window it began as.
template <class P>
struct Sessions : std::map<Window, Session<P>> {};
template <class P>
constexpr auto weir_fields(const Sessions<P>*) {
  return std::tuple<>();
}  // a Record; its codec is below
template <class P>
constexpr std::string_view weir_record_name(const Sessions<P>*) {
  return "Sessions";
}

/// Stored as a list, the oldest first.
template <class P>
struct Codec<Sessions<P>> {
  using Stored = Codec<std::vector<Session<P>>>;
  static constexpr std::size_t columns = Stored::columns;

  static Schema schema() { return Stored::schema(); }
  static void write(Columns& block, std::size_t at, const Sessions<P>& sessions) {
    block.columns[at].data.append(static_cast<std::uint32_t>(sessions.size()));
    for (const auto& [id, session] : sessions) Codec<Session<P>>::write(block, at + 1, session);
  }
  static void read(Cursors& in, std::size_t at, Sessions<P>& sessions) {
    std::vector<Session<P>> stored;
    Stored::read(in, at, stored);
    sessions.clear();
    for (Session<P>& session : stored) sessions.emplace_hint(sessions.end(), session.id, std::move(session));
  }
};

/// A pane in its place; `pane` is null when there is none.
template <class P>
struct PaneAt {
  P* pane = nullptr;
  Window window;
  Window id;
};

template <class K, class P>
class FixedPanes {
 public:
  /// dues_of(window, pane) is for panes on disk.
  void open(OperatorContext& context, const HotTable::Paging& paging, auto dues_of) {
    table_ = &context.state().template large_table<Scoped<K, Window>, P>("panes", [&](auto& table) {
      table.paging = paging;
      table.page_by(PageBy::Key, [dues_of](const Scoped<K, Window>& at, const P& pane) { return dues_of(at.scope, pane); });
    });
  }
  const auto& table() const { return *table_; }

  /// The window that a record of `window` ends up in.
  Window whole(const K&, const Window& window) const { return window; }

  /// The pane to change, made when there is none.
  template <class Merge>
  PaneAt<P> edit(const K& key, const Window& window, Merge&&) { return {&table_->edit({key, window}), window, window}; }
  PaneAt<P> find(const K& key, const Window& id) { return {table_->edit_existing({key, id}), id, id}; }
  void erase(const K& key, const Window& id) { table_->erase({key, id}); }

  /// Calls visit(key, window, id, pane) for all.
  void for_each(auto visit) const { table_->for_each(by_pane(visit)); }
  /// The same, and for those that are restored later.
  void follow(auto visit) { table_->follow(by_pane(visit)); }

 private:
  static auto by_pane(auto visit) {
    return [visit](const Scoped<K, Window>& at, const P& pane) { visit(at.key, at.scope, at.scope, pane); };
  }

  StateTable<Scoped<K, Window>, P>* table_ = nullptr;
};

template <class K, class P>
class SessionPanes {
 public:
  void open(OperatorContext& context, const HotTable::Paging& paging, auto dues_of) {
    table_ = &context.state().template large_table<K, Sessions<P>>("sessions", [&](auto& table) {
      table.paging = paging;
      table.page_by(PageBy::Key, [dues_of](const K&, const Sessions<P>& sessions) {
        Dues dues;
        for (const auto& [id, session] : sessions) dues.add(dues_of(session.window, session.pane));
        return dues;
      });
    });
  }
  const auto& table() const { return *table_; }

  Window whole(const K& key, const Window& window) const {
    Window all = window;
    const Sessions<P>* sessions = table_->find(key);
    if (!sessions) return all;
    for (auto [at, end] = touching(*sessions, window); at != end; ++at) all = all.cover(at->second.window);
    return all;
  }

  /// The session around `window`, made when there is none. Of several that it joins, one takes over what the others
  /// have: merge(into, from), both Session<P>&, is called for each of these.
  template <class Merge>
  PaneAt<P> edit(const K& key, const Window& window, Merge&& merge) {
    Sessions<P>& sessions = table_->edit(key);
    const auto [first, end] = touching(sessions, window);
    if (first == end) return at(sessions.emplace_hint(end, window, Session<P>{window, window, {}})->second);
    Session<P>& session = first->second;
    session.window = session.window.cover(window);
    for (auto other = std::next(first); other != end; other = sessions.erase(other)) {
      session.window = session.window.cover(other->second.window);
      merge(session, other->second);
    }
    if (session.id != first->first) {  // it took over that of another
      auto moved = sessions.extract(first);
      moved.key() = session.id;
      sessions.insert(std::move(moved));
    }
    return at(session);
  }

  PaneAt<P> find(const K& key, const Window& id) {
    Sessions<P>* sessions = table_->edit_existing(key);
    if (!sessions) return {};
    const auto found = sessions->find(id);
    return found == sessions->end() ? PaneAt<P>{} : at(found->second);
  }

  void erase(const K& key, const Window& id) {
    Sessions<P>& sessions = table_->edit(key);
    sessions.erase(id);
    if (sessions.empty()) table_->erase(key);
  }

  void for_each(auto visit) const { table_->for_each(by_pane(visit)); }
  void follow(auto visit) { table_->follow(by_pane(visit)); }

 private:
  static auto by_pane(auto visit) {
    return [visit](const K& key, const Sessions<P>& sessions) {
      for (const auto& [id, session] : sessions) visit(key, session.window, id, session.pane);
    };
  }

  static PaneAt<P> at(Session<P>& session) { return {&session.pane, session.window, session.id}; }

  /// From the first session that touches a window to behind the last.
  template <class All>
  static auto touching(All& sessions, const Window& window) {
    auto end = sessions.upper_bound({window.end, EventTime::max()});
    if (end != sessions.end() && end->second.window.touches(window)) ++end;
    auto first = end;
    while (first != sessions.begin() && std::prev(first)->second.window.touches(window)) --first;
    return std::pair(first, end);
  }

  StateTable<K, Sessions<P>>* table_ = nullptr;
};

}  // namespace weir
