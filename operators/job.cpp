#include <weir/operators/job.hpp>

namespace weir {

JobDefinition define_job(std::string name, BuildPipeline build) {
  return {name, "", [name = std::move(name), build = std::move(build)](const Options& options) {
            Pipeline pipeline(name);
            build(pipeline, options);
            return std::move(pipeline.graph());
          }};
}

}  // namespace weir
