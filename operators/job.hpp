// Defines a job: as a program, with its main, and as a bundle, with what a node looks for in it.
//
//   WEIR_JOB(word_count) {            // (weir::Pipeline& pipeline, const weir::Options& options)
//     pipeline.source(…)…;
//   }
//
// A bundle has a mark, which is read before it is loaded, and an entry, which is called afterwards: node/bundle.hpp.
#pragma once

#include <functional>

#include <weir/graph/bundle_mark.hpp>
#include <weir/graph/program.hpp>
#include <weir/operators/pipeline.hpp>

namespace weir {

using BuildFunction = void (*)(Pipeline& pipeline, const Options& options);
/// The body of a WEIR_JOB, or a function like it that has captured something.
using BuildPipeline = std::function<void(Pipeline&, const Options&)>;

/// The definition of a job built by a function. The function may rename the job with pipeline.rename(): a job's name says
/// which stored state is its own.
JobDefinition define_job(std::string name, BuildPipeline build);

namespace detail {

/// define_job for WEIR_JOB, which thus compiles neither a string nor a std::function.
JobDefinition job_of(const char* name, BuildFunction build);
void set_job(JobDefinition& job, const char* name, BuildFunction build);

}  // namespace detail
}  // namespace weir

#define WEIR_JOB(name)                                                                                                                    \
  using namespace std::chrono_literals;                                                                                                   \
  static void weir_build_##name(weir::Pipeline& pipeline, const weir::Options& options);                                                  \
  extern "C" {                                                                                                                            \
  [[gnu::visibility("default")]] extern const std::array<char, weir::kBundleMarkBytes> weir_bundle_mark;                                  \
  [[gnu::used]] constinit const std::array<char, weir::kBundleMarkBytes> weir_bundle_mark = weir::bundle_mark(#name);                     \
  [[gnu::visibility("default")]] void weir_bundle_job(weir::JobDefinition& job) { weir::detail::set_job(job, #name, weir_build_##name); } \
  }                                                                                                                                       \
  int main(int argc, char** argv) { return weir::run_program(argc, argv, weir::detail::job_of(#name, weir_build_##name)); }               \
  static void weir_build_##name([[maybe_unused]] weir::Pipeline& pipeline, [[maybe_unused]] const weir::Options& options)
