// How what operators show of themselves looks from outside: as the API's structs, and as lines for people. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/dataflow/operator_metrics.hpp>
#include <weir/node/api_types.hpp>

namespace weir {

std::vector<api::OperatorFiguresInfo> operator_list(const std::vector<OperatorFigures>& operators);

/// What a job is written in. A cluster does not keep that.
enum class JobLanguage : std::uint8_t { Cpp, Sql, Unknown };

/// "12 late records of 'hourly' were dropped: …", for each operator that dropped some.
std::vector<std::string> late_lines(const std::vector<api::OperatorFiguresInfo>& operators, JobLanguage language = JobLanguage::Unknown);

/// "parse: bad_lines 3, seconds 120 values with a mean of 0.4", for each operator with metrics of the job's own.
std::vector<std::string> metric_lines(const std::vector<api::OperatorFiguresInfo>& operators);

}  // namespace weir
