// The cluster's figures for Prometheus, in its text format 0.0.4. The leader knows them all and any node passes them on, so one
// node is scraped, whichever answers; scraping several counts everything several times.
//
//   text   := family*
//   family := "# HELP" name text '\n' "# TYPE" name ("counter" | "gauge") '\n' sample*
//   sample := name ('{' label '="' escaped '"' (',' ...)* '}')? ' ' number '\n'
//
// A task's counters begin at 0 with each attempt of its job, which Prometheus takes for what it is. Pure.
#pragma once

#include <string>

#include <weir/node/api_handlers.hpp>
#include <weir/node/metrics_text.hpp>

namespace weir {

std::string metrics_text_of(const JobHost& host, MetricsText::Detail detail = MetricsText::Detail::Tasks);

/// The query parameter that asks for a summary, and the body with which a node passes that on to the leader.
inline constexpr const char* kMetricsSummary = "summary";

/// `now` is the wall clock's, as event times are: the lag of a watermark is its distance to it.
inline std::string cluster_metrics(ClusterControl& control, ProcessingTime now) { return metrics_text_of(LeaderJobs(control, now)); }

}  // namespace weir
