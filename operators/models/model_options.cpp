#include <weir/operators/model_options.hpp>

#include <weir/graph/options.hpp>

namespace weir {

ModelCommands model_commands(const Options& options, const std::string& name) {
  const auto number = [&](const std::string& role, const std::string& help) {
    return options.live<std::int64_t>(name + "-" + role, {.help = "the version of the model " + name + " that " + help, .fallback = "0"});
  };
  return {number("version", "scores the rows"), number("shadow", "is compared with it")};
}

}  // namespace weir
