// The data that `weir top` requests from a node, and the responses.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/node/api_types.hpp>

namespace weir::cli {

enum class TopPage : std::uint8_t { Jobs, Tasks, Records, Logs };

/// Selects the details that are shown in addition to the lists of jobs and nodes.
struct TopSubject {
  TopPage page = TopPage::Jobs;
  std::uint64_t job = 0;    // 0: there is none
  std::string stream = {};  // for the Records page

  friend bool operator==(const TopSubject&, const TopSubject&) = default;
};

struct TopData {
  api::JobList jobs = {};
  api::NodeList nodes = {};
  std::int64_t answered_ms = 0;  // when the lists arrived, by this machine's clock
  std::string failure = {};      // why the last refresh failed

  TopSubject subject = {};  // what the members below describe
  api::FlowInfo flow = {};
  api::TaskList tasks = {};
  std::vector<std::string> lines = {};  // records or logs, oldest first
  std::string subject_failure = {};
};

}  // namespace weir::cli
