// Complex event processing (CEP): finds a pattern in the records of each key. <weir/weir.hpp> does not include this header.
//
//   auto alerts = find_pattern(logins.key_by(&Login::user), "break-in", pattern,
//                              [](const Match<Login>& match) { return Alert{match.last("in").user}; });
//   alerts.timed_out([](const Match<Login>& partial) { return partial.first("failed"); }).sink("gave up", Console{});
//   alerts.late.sink("late", Console{});
#pragma once

#include <weir/operators/named_step.hpp>
#include <weir/operators/pattern_operator.hpp>

namespace weir {
namespace patterns {

template <class F, class T>
concept MatchFunction = MapFunction<F, const Match<T>&>;

template <class F, class T>
using ResultFor = RecordOr<typename std::conditional_t<MatchFunction<F, T>, std::decay<ResultOf<MatchFunction<F, T>, F, const Match<T>&>>,
                                                       std::type_identity<T>>::type>;

template <class T, class F>
typename Search<T>::OpenOutput output_of(F function, std::uint32_t port) {
  static_assert(MatchFunction<F, T>, "find_pattern: give a function that takes (const weir::Match<Record>&) and returns a record");
  return [function, port](SideEmitters& emitters) -> typename Search<T>::Output {
    return [function, &emitter = emitters.add<ResultFor<F, T>>(port)](const Match<T>& match) mutable {
      if constexpr (MatchFunction<F, T>) emitter.emit(std::invoke(function, match), match.time());
    };
  };
}

/// The constant key for a stream without keys.
struct OneKey {
  std::int32_t operator()(const auto&) const { return 0; }
};

}  // namespace patterns

/// The result of find_pattern: a record for each match, with side outputs for late records and for partial matches that timed out.
template <class T, class Out>
class PatternStream : public Stream<Out> {
 public:
  PatternStream(const Stream<Out>& results, std::shared_ptr<patterns::Search<T>> search)
      : Stream<Out>(results), late(results.graph(), results.node(), patterns::kLatePort), search_(std::move(search)) {}

  /// Returns a stream with function(const Match<T>&) for each partial match that timed out.
  template <class F>
  auto timed_out(F function) const {
    const auto port = static_cast<std::uint32_t>(patterns::kLatePort + 1 + search_->timeouts.size());
    search_->timeouts.push_back(patterns::output_of<T>(std::move(function), port));
    return Stream<patterns::ResultFor<F, T>>(this->graph(), this->node(), port);
  }

  Stream<T> late;

 private:
  std::shared_ptr<patterns::Search<T>> search_;  // shared with the operator's factory
};

/// function(const Match<T>&) computes the result of a match. Throws Failure if the pattern is invalid.
template <class T, class KeyOf, class F>
auto find_pattern(const KeyedStream<T, KeyOf>& stream, const std::string& name, const Pattern<T>& pattern, F function,
                  const std::type_identity_t<PatternOptions<T>>& options = {}) {
  using Out = patterns::ResultFor<F, T>;
  if (options.time == TimeDomain::Event) require_event_time(stream.stream(), "find_pattern '" + name + "'");
  else if (options.comes_before)
    throw Failure("find_pattern '" + name + "': comes_before requires event time; remove it or use event time");
  patterns::Conditions looking_back = 0;
  for (std::size_t i = 0; i < pattern.conditions().size(); ++i)
    looking_back |= patterns::Conditions{pattern.conditions()[i].looks_back} << i;
  auto search = std::make_shared<patterns::Search<T>>(patterns::Search<T>{
      {pattern.outline(), looking_back}, pattern.conditions(), options, patterns::output_of<T>(std::move(function), 0)});
  const auto make = [search, key_of = stream.key_of()] { return std::make_unique<patterns::PatternOperator<T, KeyOf>>(*search, key_of); };
  const auto results = stream.stream().template step<Out>("find_pattern", named("find_pattern", name, options.step), make);
  if (options.time == TimeDomain::Processing) results.graph().nodes[results.node()].times = GraphNode::Times::Given;
  return PatternStream<T, Out>(results, std::move(search));
}

/// Like the keyed overload, but searches all records of the stream in one task.
template <class T, class F>
auto find_pattern(const Stream<T>& stream, const std::string& name, const Pattern<T>& pattern, F function,
                  std::type_identity_t<PatternOptions<T>> options = {}) {
  if (!options.step.parallelism) options.step.parallelism = 1;
  return find_pattern(stream.key_by(patterns::OneKey{}), name, pattern, std::move(function), options);
}

}  // namespace weir
