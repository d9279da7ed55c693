// What tests of files that are compressed, followed or piped have in common.
#pragma once

#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <vector>

#include <weir/connectors/file_source.hpp>
#include <weir/operators/source.hpp>

#include "support/printed_errors.hpp"
#include "support/process.hpp"
#include "support/task_harness.hpp"
#include "support/temporary_directory.hpp"

namespace weir::testing::file_trials {

using Lines = std::vector<std::string>;

inline void put(const std::filesystem::path& path, const std::string& bytes) { std::ofstream(path, std::ios::binary) << bytes; }
inline void append(const std::filesystem::path& path, const std::string& bytes) {
  std::ofstream(path, std::ios::binary | std::ios::app) << bytes;
}

/// As if nothing had changed there for a minute.
inline void make_old(const std::filesystem::path& path) {
  std::filesystem::last_write_time(path, std::filesystem::file_time_type::clock::now() - std::chrono::minutes(1));
}

inline Lines numbered(const std::string& word, int first, int end) {
  Lines lines;
  while (first < end) lines.push_back(word + std::to_string(first++));
  return lines;
}

inline std::string joined(const Lines& lines) {
  std::string text;
  for (const std::string& line : lines) text.append(line).append("\n");
  return text;
}

template <class S>
OperatorFactory reader_of(const S& source) {
  return [source] { return std::make_unique<ReadSplits>(source.make()); };
}

/// What came out, as text, in order.
template <class T>
Lines taken(TaskHarness& task) {
  Lines records;
  for (const auto& row : task.take<T>()) records.push_back(describe(row.record));
  return records;
}

/// The same up to a checkpoint's barrier. A source goes on while its snapshot is taken.
template <class T>
Lines taken_before_barrier(TaskHarness& task) {
  Lines records;
  for (const std::string& line : task.take_log<T>()) {
    if (line.starts_with("barrier")) break;
    if (const std::size_t at = line.rfind('@'); at != std::string::npos) records.push_back(line.substr(0, at));
  }
  return records;
}

template <class S>
Lines read_all(const S& source) {
  TaskHarness task(reader_of(source));
  task.run();
  return taken<typename S::Record>(task);
}

/// What is written to standard error meanwhile.
inline std::string warnings_of(const std::function<void()>& work) {
  const PrintedErrors printed;
  work();
  return printed.text();
}

}  // namespace weir::testing::file_trials
