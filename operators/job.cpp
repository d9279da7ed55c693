#include <weir/operators/job.hpp>

namespace weir {

JobDefinition define_job(std::string name, BuildPipeline build) {
  return {name, "", [name = std::move(name), build = std::move(build)](const Options& options) {
            Pipeline pipeline(name);
            build(pipeline, options);
            if (options.mode() != Options::Mode::Describe) pipeline.graph().plan_script();
            return std::move(pipeline.graph());
          }};
}

JobDefinition detail::job_of(const char* name, BuildFunction build) { return define_job(name, build); }

void detail::set_job(JobDefinition& job, const char* name, BuildFunction build) { job = job_of(name, build); }

}  // namespace weir
