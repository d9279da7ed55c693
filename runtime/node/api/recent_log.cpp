#include <weir/node/recent_log.hpp>

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostKinds = 2000;
constexpr std::size_t kMostKindsOfJob = 200;
constexpr std::size_t kLinesOfKind = 3;
constexpr std::size_t kRecentLineBytes = 500;

/// Returns the level and the text with '#' for each number. Digits after a letter belong to a name, as in node 'n2'.
std::string pattern_of(const wire::RecentLine& line) {
  std::string pattern = line.level + ' ';
  bool in_name = false;
  for (const char c : line.text) {
    in_name = ascii::is_letter(c) || (in_name && ascii::is_digit(c));
    if (in_name || !ascii::is_digit(c)) pattern += c;
    else if (pattern.back() != '#') pattern += '#';
  }
  return pattern;
}

void shorten_line(std::string& text) {
  if (text.size() <= kRecentLineBytes) return;
  text = std::string(truncated_utf8(text, kRecentLineBytes)) + "…";
}

using NumberedLine = std::pair<std::uint64_t, wire::RecentLine>;

std::vector<wire::RecentLine> newest_lines(std::vector<const NumberedLine*> all, std::uint32_t most) {
  std::ranges::sort(all, std::greater(), &NumberedLine::first);
  all.resize(std::min<std::size_t>({all.size(), most, kMostRecentLines}));
  return mapped(all, &NumberedLine::second);
}

template <class Info>
Info with_job(Info info, const wire::RecentLine& line) {
  if (line.job == 0) return info;
  info.job_id = line.job;
  info.job = line.job_name;
  return info;
}

std::vector<api::RepeatedLineInfo> repeated_lines(const std::vector<NodeLogs>& nodes) {
  std::map<std::pair<JobId, std::string>, api::RepeatedLineInfo> kinds;
  for (const NodeLogs& node : nodes) {
    for (const wire::RecentLine& line : node.recent.kinds) {
      const api::RepeatedLineInfo none{0, line.first_ms, line.at_ms, line.level, line.text};
      api::RepeatedLineInfo& all = kinds.try_emplace({line.job, pattern_of(line)}, with_job(none, line)).first->second;
      all.count += line.count;
      all.first_ms = std::min(all.first_ms, line.first_ms);
      if (line.at_ms > all.last_ms) std::tie(all.last_ms, all.text) = std::pair(line.at_ms, line.text);
    }
  }
  std::vector<api::RepeatedLineInfo> repeated;
  for (auto& [key, kind] : kinds) {
    if (kind.count >= kLinesOfKind) repeated.push_back(std::move(kind));
  }
  std::ranges::stable_sort(repeated, std::greater(), &api::RepeatedLineInfo::last_ms);
  return repeated;
}

}  // namespace

void RecentLog::add(wire::RecentLine line) {
  shorten_line(line.text);
  std::string pattern = pattern_of(line);
  const std::lock_guard lock(mutex_);
  Kinds& kinds = jobs_[line.job];
  if (const auto known = kinds.by_pattern.find(pattern); known != kinds.by_pattern.end()) {
    kinds.by_age.splice(kinds.by_age.end(), kinds.by_age, known->second);
  } else {
    kinds.by_age.push_back({std::move(pattern), {}});
    kinds.by_pattern.emplace(kinds.by_age.back().pattern, std::prev(kinds.by_age.end()));
    ++kinds_;
  }
  auto& last = kinds.by_age.back().last;
  line.count = last.empty() ? 1 : last.back().second.count + 1;
  line.first_ms = last.empty() ? line.at_ms : last.back().second.first_ms;
  if (last.size() == kLinesOfKind) last.erase(last.begin());
  last.emplace_back(++added_, std::move(line));
  if (kinds.by_age.size() > kMostKindsOfJob) drop_oldest(kinds);
  if (kinds_ <= kMostKinds) return;
  // Evicts from the job whose newest line is the oldest, so that jobs that ended long ago make room for running ones.
  const auto quietest = std::ranges::min_element(jobs_, {}, [](const auto& job) { return job.second.by_age.back().last.back().first; });
  drop_oldest(quietest->second);
  if (quietest->second.by_age.empty()) jobs_.erase(quietest);
}

void RecentLog::drop_oldest(Kinds& kinds) {
  kinds.by_pattern.erase(kinds.by_age.front().pattern);
  kinds.by_age.pop_front();
  --kinds_;
}

wire::RecentLines RecentLog::lines(JobId job, std::uint32_t most) const {
  const std::lock_guard lock(mutex_);
  std::vector<const NumberedLine*> lines;
  std::vector<const NumberedLine*> newest;
  for (const auto& [id, kinds] : jobs_) {
    if (job != 0 && id != job) continue;
    for (const Kind& kind : kinds.by_age) {
      for (const NumberedLine& line : kind.last) lines.push_back(&line);
      newest.push_back(&kind.last.back());
    }
  }
  return {newest_lines(std::move(lines), most), newest_lines(std::move(newest), most)};
}

std::string_view level_of_output(std::string_view line) {
  for (const std::string_view level : {"warning", "error"}) {
    const std::size_t at = line.find(level);
    const bool is_label = at != std::string_view::npos && line.substr(at + level.size()).starts_with(": ");
    if (is_label && (at == 0 || line.substr(0, at).ends_with(": "))) return level;
  }
  return "info";
}

Result<api::RecentLogRequest> recent_log_request(const std::string& json) {
  auto request = api::from_json<api::RecentLogRequest>(json.empty() ? "{}" : json, api::UnknownFields::Refuse);
  if (!request || (request->lines >= 1 && request->lines <= kMostRecentLines)) return request;
  return Error{"lines: expected a single integer from 1 to " + std::to_string(kMostRecentLines)};
}

api::RecentLogInfo merge_recent_lines(GatheredLogs gathered, std::uint32_t most, std::int64_t now_ms) {
  api::RecentLogInfo all{now_ms, {}, repeated_lines(gathered.nodes), std::move(gathered.silent)};
  for (const NodeLogs& node : gathered.nodes) {
    for (const wire::RecentLine& line : node.recent.lines) {
      all.lines.push_back(with_job(api::LogLineInfo{line.at_ms, node.node, line.level, line.text}, line));
    }
  }
  std::ranges::stable_sort(all.lines, std::greater(), &api::LogLineInfo::at_ms);
  all.lines.resize(std::min<std::size_t>(all.lines.size(), most));
  all.repeated.resize(std::min<std::size_t>(all.repeated.size(), most));
  std::ranges::sort(all.silent);
  return all;
}

}  // namespace weir
